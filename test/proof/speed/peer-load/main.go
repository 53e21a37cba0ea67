// The load program for etcd, Garage, Redis and gateways (see ../load.ts). A client in Node would be their limit.
//
//	peer-load etcd|Garage|Redis|etcd-gateway|coterie-gateway ADDRESS…
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"math"
	"math/rand"
	"os"
	"sort"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

const timeout = 10 * time.Second

// slowMs is SLOW_MS of ../load.ts.
const slowMs = 500

type load struct {
	Operation, Bucket, Mode   string
	Keys, ValueBytes, Clients int
	PageKeys, CommitKeys      int
	Crowd                     int
	PerSecond, Seconds        float64
	AsksOne                   bool
	value                     string
	filled                    int64
	expectsFaults             bool
}

// nextKey draws a key. For a compare-and-set, each client has its own keys, so that none is refused.
func (l *load) nextKey(client int) string {
	key := rand.Intn(l.Keys)
	if l.Operation == "fill" {
		key = int(atomic.AddInt64(&l.filled, 1)) % l.Keys
	} else if l.compares() {
		key = client + l.Clients*rand.Intn(l.Keys/l.Clients)
	}
	if l.PageKeys > 0 {
		return l.orderedKey(key)
	}
	return l.Bucket + "/user" + strconv.Itoa(key)
}

func (l *load) orderedKey(key int) string {
	return fmt.Sprintf("%s/user%08d", l.Bucket, key)
}

func (l *load) compares() bool {
	return l.Mode == "linearizable" && l.Operation == "put" && l.Crowd == 0
}

func (l *load) nextIsGet() bool {
	return l.Operation == "get" || l.Operation == "half" && rand.Intn(2) == 0
}

// steadyCall returns the load for one request of the operation `steady`. See STEADY_CALLS in ../load.ts.
func (l load) steadyCall(index int) *load {
	l.Operation = []string{"put", "get"}[index%2]
	l.Bucket += []string{"-lww", "-linearizable"}[index/2%2]
	l.expectsFaults = true
	return &l
}

// course is Course of ../load.ts.
type course struct {
	Succeeded    []int   `json:"succeeded"`
	DueSucceeded []int   `json:"dueSucceeded"`
	DueInDoubt   []int   `json:"dueInDoubt"`
	Slow         []int   `json:"slow"`
	InDoubt      int     `json:"inDoubt"`
	FirstInDoubt string  `json:"firstInDoubt"`
	BehindMs     float64 `json:"behindMs"`
}

func (c *course) note(dueMs, ms float64, err error) {
	count := func(list []int, atMs float64, applies bool) {
		if second := int(atMs / 1000); applies && second < len(list) {
			list[second]++
		}
	}
	count(c.Slow, dueMs, err != nil || ms > slowMs)
	count(c.Succeeded, dueMs+ms, err == nil)
	count(c.DueSucceeded, dueMs, err == nil)
	count(c.DueInDoubt, dueMs, errors.As(err, &inDoubt{}))
	if errors.As(err, &inDoubt{}) {
		if c.InDoubt++; c.InDoubt == 1 {
			c.FirstInDoubt = err.Error()
		}
	}
}

// inDoubt is the error of a write that may have been carried out.
type inDoubt struct{ error }

// store sends `depth` requests with each call. `begin` is optional, and runs before each load. Only etcd has `jobs`.
type store struct {
	depth int
	begin func(l *load)
	call  func(l *load, client int) error
	jobs  func(l *load) map[string]any
}

func run(s store, l *load) map[string]any {
	if l.Operation == "jobs" {
		return s.jobs(l)
	}
	var (
		lock       sync.Mutex
		pending    sync.WaitGroup
		latencies  []float64
		each       []float64
		failed     int
		firstError string
		start      time.Time
	)
	zeros := func() []int { return make([]int, int(l.Seconds)) }
	went := course{Succeeded: zeros(), DueSucceeded: zeros(), DueInDoubt: zeros(), Slow: zeros()}
	operate := func(l *load, client int, intended time.Time) float64 {
		behindMs := time.Since(intended).Seconds() * 1000
		err := s.call(l, client)
		ms := time.Since(intended).Seconds() * 1000
		lock.Lock()
		defer lock.Unlock()
		if l.Crowd > 0 {
			went.BehindMs = math.Max(went.BehindMs, behindMs)
			went.note(intended.Sub(start).Seconds()*1000, ms, err)
		}
		if err == nil {
			latencies = append(latencies, ms)
			return ms
		}
		if failed++; failed == 1 {
			firstError = err.Error()
		}
		return timeout.Seconds() * 1000
	}
	if s.begin != nil {
		s.begin(l)
	}
	start = time.Now()
	switch {
	case l.Operation == "tidy":
		operate(l, 0, start)
	case l.PerSecond > 0:
		if l.Operation == "steady" {
			each = make([]float64, int(math.Ceil(l.PerSecond*l.Seconds)))
		}
		for sent := 0.0; sent < l.PerSecond*l.Seconds; sent++ {
			due := start.Add(time.Duration(sent / l.PerSecond * float64(time.Second)))
			time.Sleep(time.Until(due))
			pending.Add(1)
			go func(index int) {
				defer pending.Done()
				if l.Crowd > 0 {
					operate(l, index, due)
				} else if each == nil {
					operate(l, 0, due)
				} else {
					each[index] = operate(l.steadyCall(index), 0, due)
				}
			}(int(sent))
		}
	default:
		for client := 0; client*s.depth < l.Clients; client++ {
			pending.Add(1)
			go func(client int) {
				for time.Since(start).Seconds() < l.Seconds && atomic.LoadInt64(&l.filled) < int64(l.Keys) {
					operate(l, client, time.Now())
				}
				pending.Done()
			}(client)
		}
	}
	pending.Wait()
	outcome := map[string]any{
		"operations": len(latencies) * s.depth, "seconds": time.Since(start).Seconds(),
		"errors": failed * s.depth, "firstError": firstError, "each": each,
	}
	if l.Crowd > 0 {
		outcome["course"] = went
	}
	sort.Float64s(latencies)
	for name, share := range map[string]float64{"p50": 0.5, "p99": 0.99, "p999": 0.999} {
		if rank := int(math.Ceil(share * float64(len(latencies)))); rank > 0 {
			outcome[name] = latencies[rank-1]
		}
	}
	return outcome
}

func main() {
	connect := map[string]func([]string) store{
		"etcd": connectEtcd, "Garage": connectGarage, "Redis": connectRedis,
		"etcd-gateway": connectEtcdGateway, "coterie-gateway": connectCoterieGateway,
	}
	if len(os.Args) < 3 || connect[os.Args[1]] == nil {
		log.Fatal("usage: peer-load etcd|Garage|Redis|etcd-gateway|coterie-gateway ADDRESS…")
	}
	s := connect[os.Args[1]](os.Args[2:])
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var l load
		must(input.Decode(&l))
		value := make([]byte, l.ValueBytes)
		rand.Read(value)
		l.value = string(value)
		must(json.NewEncoder(os.Stdout).Encode(run(s, &l)))
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
