package main

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math/rand"
	"net/http"
	"os"
	"strings"
	"time"
)

// The names that ../garage.ts gives to its bucket and its region.
const garageBucket, garageRegion = "speed", "garage"

// k2v calls Garage's key-value interface, which is HTTP. Its only client library is written in Rust.
type k2v struct {
	keyID   string
	scope   string
	signKey []byte
}

// connectGarage spreads its clients over all nodes. The environment has the access key.
func connectGarage(addresses []string) store {
	garage := &k2v{keyID: os.Getenv("K2V_KEY_ID")}
	return store{depth: 1, begin: garage.renewSignKey, call: func(l *load, client int) error {
		node := addresses[client%len(addresses)]
		switch l.Operation {
		case "range":
			return garage.readPage(node, l)
		case "get":
			value, err := garage.send(node, "GET", itemOf(l, l.nextKey(client)), "")
			if err == nil && len(value) != l.ValueBytes {
				return errors.New("a value has another length")
			}
			return err
		case "fill":
			_, err := garage.send(node, "PUT", itemOf(l, l.nextKey(client)), l.value)
			return err
		case "put":
			// A write returns no causality token. To replace a value, each put would need a get before it.
			_, err := garage.send(node, "PUT", itemOf(l, fmt.Sprint("new", rand.Uint64())), l.value)
			return err
		default:
			return errors.New("Garage has no load " + l.Operation)
		}
	}}
}

// itemOf returns a path with its query. Ordered keys share a partition, like the keys of a group in Coterie.
func itemOf(l *load, key string) string {
	name := plainName(key)
	if l.PageKeys > 0 {
		return "/" + garageBucket + "/" + l.Bucket + "?sort_key=" + name
	}
	return "/" + garageBucket + "/" + name + "?sort_key=0"
}

// plainName returns a name that needs no escaping in a URL.
func plainName(key string) string {
	return strings.ReplaceAll(key, "/", "-")
}

// readPage only counts the items of the answer. Decoding its JSON would take CPU from Garage's nodes.
func (k *k2v) readPage(node string, l *load) error {
	first := plainName(l.orderedKey(rand.Intn(l.Keys - l.PageKeys)))
	query := fmt.Sprintf(`[{"partitionKey":%q,"start":%q,"limit":%d}]`, l.Bucket, first, l.PageKeys)
	page, err := k.send(node, "POST", "/"+garageBucket+"?search=", query)
	if err == nil && bytes.Count(page, []byte(`"sk"`)) != l.PageKeys {
		return errors.New("a page lacks keys")
	}
	return err
}

func (k *k2v) send(node, method, target, body string) ([]byte, error) {
	request, err := http.NewRequest(method, "http://"+node+target, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Accept", "application/octet-stream")
	k.sign(request)
	return answerTo(request)
}

// renewSignKey derives the key of AWS's signature version 4, which depends on the day.
func (k *k2v) renewSignKey(*load) {
	parts := []string{time.Now().UTC().Format("20060102"), garageRegion, "k2v", "aws4_request"}
	k.scope = strings.Join(parts, "/")
	k.signKey = []byte("AWS4" + os.Getenv("K2V_SECRET"))
	for _, part := range parts {
		k.signKey = hmacOf(k.signKey, part)
	}
}

// sign leaves the body out of the signature, which saves both ends a hash.
func (k *k2v) sign(request *http.Request) {
	const unsigned = "UNSIGNED-PAYLOAD"
	date := time.Now().UTC().Format("20060102T150405Z")
	headers := [][2]string{{"host", request.Host}, {"x-amz-content-sha256", unsigned}, {"x-amz-date", date}}
	canonical := sha256.New()
	fmt.Fprintf(canonical, "%s\n%s\n%s\n", request.Method, request.URL.Path, request.URL.RawQuery)
	var names []string
	for _, header := range headers {
		request.Header.Set(header[0], header[1])
		fmt.Fprintf(canonical, "%s:%s\n", header[0], header[1])
		names = append(names, header[0])
	}
	signed := strings.Join(names, ";")
	fmt.Fprintf(canonical, "\n%s\n%s", signed, unsigned)
	text := "AWS4-HMAC-SHA256\n" + date + "\n" + k.scope + "\n" + hex.EncodeToString(canonical.Sum(nil))
	request.Header.Set("Authorization", "AWS4-HMAC-SHA256 Credential="+k.keyID+"/"+k.scope+
		",SignedHeaders="+signed+",Signature="+hex.EncodeToString(hmacOf(k.signKey, text)))
}

func hmacOf(key []byte, text string) []byte {
	hash := hmac.New(sha256.New, key)
	io.WriteString(hash, text)
	return hash.Sum(nil)
}
