package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// Both gateways get their requests through the same client, which keeps its connections.
var (
	transport = &http.Transport{MaxIdleConnsPerHost: 1024}
	web       = http.Client{Timeout: timeout, Transport: transport}
)

// connectEtcdGateway spreads its clients over all members, because each has a JSON gateway. It does not decode the
// answers, which would take CPU from the members.
func connectEtcdGateway(addresses []string) store {
	native := connectEtcd(addresses)
	return store{depth: 1, begin: native.begin, call: func(l *load, client int) error {
		if l.Operation == "tidy" {
			return native.call(l, client)
		}
		url := "http://" + addresses[client%len(addresses)] + "/v3/kv/"
		key := `{"key":"` + base64Of(l.nextKey(client))
		if !l.nextIsGet() {
			_, err := ask("POST", url+"put", "application/json", key+`","value":"`+base64Of(l.value)+`"}`)
			return err
		}
		found, err := ask("POST", url+"range", "application/json", key+`"}`)
		if err == nil && !bytes.Contains(found, []byte(`"value":"`)) {
			return errors.New("a key has no value")
		}
		return err
	}}
}

// connectCoterieGateway uses the keys of ../coterie-load.ts. The watches of a load stay open until the next load.
func connectCoterieGateway(addresses []string) store {
	watching, endWatches := context.WithCancel(context.Background())
	begin := func(*load) {
		endWatches()
		watching, endWatches = context.WithCancel(context.Background())
	}
	return store{depth: 1, begin: begin, call: func(l *load, client int) error {
		bucket := "http://" + addresses[0] + "/v1/buckets/" + l.Bucket
		if l.Operation == "watch" {
			if key := int(atomic.AddInt64(&l.filled, 1)); key <= l.Keys {
				return watchAndChange(watching, bucket, "user"+strconv.Itoa(key-1), l.value)
			}
			return nil
		}
		key := strings.TrimPrefix(l.nextKey(client), l.Bucket+"/")
		if !l.nextIsGet() {
			return putValue(bucket, key, l.value)
		}
		value, err := ask("GET", bucket+"/keys/"+key, "", "")
		if err == nil && len(value) != l.ValueBytes {
			return errors.New("a value has another length")
		}
		return err
	}}
}

// watchAndChange returns when a new watch has got the key's state, and then the value. It leaves the watch open.
func watchAndChange(watching context.Context, bucket, key, value string) error {
	ctx, giveUp := context.WithCancel(watching)
	defer time.AfterFunc(timeout, giveUp).Stop()
	request, err := http.NewRequestWithContext(ctx, "GET", bucket+"/watch?key="+key, nil)
	if err != nil {
		return err
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return err
	}
	lines := bufio.NewScanner(response.Body)
	await := func(text string) error {
		for lines.Scan() {
			if strings.Contains(lines.Text(), text) {
				return nil
			}
		}
		return fmt.Errorf("the watch of %s has ended (%s): %v", key, response.Status, lines.Err())
	}
	if err := await(`"kind":"value"`); err != nil {
		return err
	}
	if err := putValue(bucket, key, value); err != nil {
		return err
	}
	return await(base64Of(value))
}

func putValue(bucket, key, value string) error {
	_, err := ask("PUT", bucket+"/keys/"+key, "application/octet-stream", value)
	return err
}

func ask(method, url, contentType, body string) ([]byte, error) {
	request, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	if contentType != "" {
		request.Header.Set("Content-Type", contentType)
	}
	return answerTo(request)
}

// answerTo returns the body of the answer. A status that is no success is an error.
func answerTo(request *http.Request) ([]byte, error) {
	response, err := web.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode/100 != 2 {
		return nil, fmt.Errorf("the answer is %s: %s", response.Status, answer)
	}
	return answer, err
}

func base64Of(text string) string {
	return base64.StdEncoding.EncodeToString([]byte(text))
}
