package main

import (
	"context"
	"errors"
	"math/rand"
	"runtime"
	"runtime/debug"
	"strconv"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/etcdserver/api/v3rpc/rpctypes"
	"go.uber.org/zap"
)

// etcd's client waits for a member that hangs. Under faults, it gets this time for an attempt, and then tries again.
const attemptTimeout = 250 * time.Millisecond

// A crowd has the default timeout of Coterie's SDK.
const crowdTimeout = 5 * time.Second

// connectEtcd uses etcd's own client, which spreads its calls over all members.
func connectEtcd(addresses []string) store {
	logging := zap.NewProductionConfig()
	logging.Level = zap.NewAtomicLevelAt(zap.ErrorLevel)
	connect := func() *clientv3.Client {
		etcd, err := clientv3.New(clientv3.Config{Endpoints: addresses, LogConfig: &logging})
		must(err)
		return etcd
	}
	var whole etcdJobs
	jobs := func(l *load) map[string]any {
		for len(whole.clients) < l.Clients {
			whole.clients = append(whole.clients, connect())
		}
		return whole.run(l)
	}
	var crowd []*clientv3.Client
	resize := func(l *load) {
		if l.Crowd > 0 && l.PerSecond > 0 {
			// Under overload, a collection would scan the stacks of thousands of waiting calls, and delay new ones.
			debug.SetGCPercent(-1)
			runtime.GC()
		} else if l.Crowd > 0 {
			debug.SetGCPercent(400)
		}
		for len(crowd) == 0 || len(crowd) < l.Crowd {
			crowd = append(crowd, connect())
		}
		for len(crowd) > 1 && len(crowd) > l.Crowd {
			crowd[len(crowd)-1].Close()
			crowd = crowd[:len(crowd)-1]
		}
	}
	var revisions sync.Map
	attempt := func(l *load, client int, limit time.Duration) error {
		ctx, cancel := context.WithTimeout(context.Background(), limit)
		defer cancel()
		etcd, key := crowd[client%len(crowd)], l.nextKey(client)
		switch {
		case l.Operation == "tidy":
			latest, err := etcd.Put(ctx, "tidy", "")
			if err == nil {
				_, err = etcd.Compact(ctx, latest.Header.Revision, clientv3.WithCompactPhysical())
			}
			return err
		case l.Operation == "range":
			first := rand.Intn(l.Keys - l.PageKeys)
			page, err := etcd.Get(ctx, l.orderedKey(first), clientv3.WithRange(l.orderedKey(first+l.PageKeys)))
			if err == nil && len(page.Kvs) != l.PageKeys {
				return errors.New("a page lacks keys")
			}
			return err
		case l.nextIsGet():
			var options []clientv3.OpOption
			if l.AsksOne {
				options = append(options, clientv3.WithSerializable())
			}
			found, err := etcd.Get(ctx, key, options...)
			if err == nil && found.Count == 0 {
				return errors.New(key + " has no value")
			}
			return err
		case l.compares() || l.CommitKeys > 0:
			seen, _ := revisions.LoadOrStore(key, int64(0))
			unchanged := []clientv3.Cmp{clientv3.Compare(clientv3.ModRevision(key), "=", seen)}
			puts := []clientv3.Op{clientv3.OpPut(key, l.value)}
			for i := 1; i < l.CommitKeys; i++ {
				other := key + "/" + strconv.Itoa(i)
				unchanged = append(unchanged, clientv3.Compare(clientv3.ModRevision(other), "=", seen))
				puts = append(puts, clientv3.OpPut(other, l.value))
			}
			answer, err := etcd.Txn(ctx).If(unchanged...).Then(puts...).Commit()
			if err != nil {
				return err
			}
			if !answer.Succeeded {
				return errors.New(key + " has another revision")
			}
			revisions.Store(key, answer.Header.Revision)
			return nil
		default:
			written, err := etcd.Put(ctx, key, l.value)
			if err == nil && l.Mode == "linearizable" && l.Crowd == 0 {
				revisions.Store(key, written.Header.Revision)
			}
			if err != nil && err != rpctypes.Error(rpctypes.ErrGRPCRequestTooManyRequests) {
				return inDoubt{err}
			}
			return err
		}
	}
	return store{depth: 1, begin: resize, jobs: jobs, call: func(l *load, client int) error {
		if l.Crowd > 0 && l.Operation != "tidy" {
			return attempt(l, client, crowdTimeout)
		}
		if !l.expectsFaults {
			return attempt(l, client, timeout)
		}
		for began := time.Now(); ; time.Sleep(10 * time.Millisecond) {
			if err := attempt(l, client, attemptTimeout); err == nil || time.Since(began) > timeout {
				return err
			}
		}
	}}
}
