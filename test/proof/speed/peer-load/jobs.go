package main

import (
	"context"
	"log"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
)

// These are FIRST_KEYS and NUMBER_ADDITIONS of ../load.ts.
const firstKeys, numberAdditions = 20, 320

// By default, etcd refuses a transaction with more operations.
const transactionOpsMax = 128

// etcdJobs does the JOBS of ../load.ts, each in the quickest way that etcd offers. A group is a prefix.
type etcdJobs struct {
	clients []*clientv3.Client
	groups  int
}

func (j *etcdJobs) run(l *load) map[string]any {
	etcd, ctx, jobs := j.clients[0], context.Background(), map[string][]float64{}
	timed := func(job string, expected int, work func() int) {
		began := time.Now()
		if result := work(); result != expected {
			log.Fatalf("the job %q gave %d, not %d", job, result, expected)
		}
		jobs[job] = append(jobs[job], time.Since(began).Seconds()*1000)
	}
	get := func(prefix string, options ...clientv3.OpOption) *clientv3.GetResponse {
		found, err := etcd.Get(ctx, prefix, append(options, clientv3.WithPrefix())...)
		must(err)
		return found
	}
	start, operations := time.Now(), 0
	for ; time.Since(start).Seconds() < l.Seconds; operations++ {
		groups := []string{j.newGroup(l), j.newGroup(l)}
		for _, group := range groups {
			timed("load", l.Keys, func() int { return j.load(l, group) })
		}
		timed("first", firstKeys, func() int { return len(get(l.Bucket+"/", clientv3.WithLimit(firstKeys)).Kvs) })
		timed("list", l.Keys, func() int { return len(get(groups[0]).Kvs) })
		timed("count", l.Keys, func() int { return int(get(groups[1], clientv3.WithCountOnly()).Count) })
		for _, group := range groups {
			timed("clear", l.Keys, func() int {
				cleared, err := etcd.Delete(ctx, group, clientv3.WithPrefix())
				must(err)
				return int(cleared.Deleted)
			})
		}
		timed("number", numberAdditions, func() int { return j.add("number" + strconv.Itoa(j.groups)) })
	}
	return map[string]any{
		"operations": operations, "seconds": time.Since(start).Seconds(), "errors": 0, "jobs": jobs,
	}
}

func (j *etcdJobs) newGroup(l *load) string {
	j.groups++
	return l.Bucket + "/tenant" + strconv.Itoa(j.groups) + "/"
}

// load sends all its transactions at once, and returns the number of keys that they have written.
func (j *etcdJobs) load(l *load, group string) int {
	var pending sync.WaitGroup
	var written int64
	for first := 0; first < l.Keys; first += transactionOpsMax {
		var puts []clientv3.Op
		for key := first; key < first+transactionOpsMax && key < l.Keys; key++ {
			puts = append(puts, clientv3.OpPut(group+"user"+strconv.Itoa(key), l.value))
		}
		pending.Add(1)
		go func() {
			defer pending.Done()
			answer, err := j.clients[0].Txn(context.Background()).Then(puts...).Commit()
			must(err)
			atomic.AddInt64(&written, int64(len(answer.Responses)))
		}()
	}
	pending.Wait()
	return int(written)
}

// add returns the number at the end. A refused compare-and-set brings the present number along, which saves a read.
func (j *etcdJobs) add(key string) int {
	var pending sync.WaitGroup
	left, ctx := int64(numberAdditions), context.Background()
	for _, etcd := range j.clients {
		pending.Add(1)
		go func(etcd *clientv3.Client) {
			defer pending.Done()
			number, revision := 0, int64(0)
			for atomic.AddInt64(&left, -1) >= 0 {
				for done := false; !done; {
					answer, err := etcd.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(key), "=", revision)).
						Then(clientv3.OpPut(key, strconv.Itoa(number+1))).Else(clientv3.OpGet(key)).Commit()
					must(err)
					if done = answer.Succeeded; done {
						number, revision = number+1, answer.Header.Revision
					} else {
						present := answer.Responses[0].GetResponseRange().Kvs[0]
						number, revision = numberOf(present.Value), present.ModRevision
					}
				}
			}
		}(etcd)
	}
	pending.Wait()
	found, err := j.clients[0].Get(ctx, key)
	must(err)
	return numberOf(found.Kvs[0].Value)
}

func numberOf(value []byte) int {
	number, err := strconv.Atoi(string(value))
	must(err)
	return number
}
