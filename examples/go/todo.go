// A to-do service on the HTTP gateway: go run todo.go PORT GATEWAY_URL...  (examples/README.md has its requests.)
package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"
)

var client = http.Client{Timeout: 10 * time.Second}

// call asks one gateway after the other, until an answer is final.
func call(method, path string, item []byte, headers http.Header) (int, []byte) {
	for try := 0; try < 100; try++ {
		request, _ := http.NewRequest(method, os.Args[2+try%(len(os.Args)-2)]+"/v1/buckets/todos"+path, bytes.NewReader(item))
		request.Header = headers
		if answer, err := client.Do(request); err == nil {
			if body, err := io.ReadAll(answer.Body); err == nil && answer.Header.Get("Retry-After") == "" {
				return answer.StatusCode, body
			}
		}
		time.Sleep(200 * time.Millisecond)
	}
	return 504, nil
}

func serve(w http.ResponseWriter, r *http.Request) {
	user, key, _ := strings.Cut(r.URL.Path[1:], "/")
	item, _ := io.ReadAll(r.Body)
	fresh, query := fmt.Sprint(time.Now().UnixNano(), "-", r.RemoteAddr), "?group="+url.QueryEscape(user)
	status, body, json := 0, []byte(fresh), []string{"application/json"}
	switch r.Method {
	case "GET":
		status, body = call("GET", "/keys"+query+"&limit=20&after="+url.QueryEscape(key), nil, http.Header{})
	case "POST": // Nobody else has this key, so a 412 means that an earlier attempt has created it.
		if status, _ = call("PUT", "/key"+query+"&key="+fresh, item, http.Header{"If-None-Match": {"*"}, "Content-Type": json}); status == 412 {
			status = 201
		}
	default:
		headers := http.Header{"If-Match": {r.Header.Get("If-Match")}, "Idempotency-Key": {fresh}, "Content-Type": json}
		status, body = call(r.Method, "/key"+query+"&key="+url.QueryEscape(key), item, headers)
	}
	w.WriteHeader(status)
	w.Write(body)
}

func main() {
	panic(http.ListenAndServe("127.0.0.1:"+os.Args[1], http.HandlerFunc(serve)))
}
