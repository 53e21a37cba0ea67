package main

import (
	"errors"

	"github.com/gomodule/redigo/redis"
)

// With 64 requests in flight there are two pipelines. Redis works on one while this program reads the other.
const pipelineDepth = 32

// connectRedis sends to the primary. The writes of a pipeline count when a replica has them.
func connectRedis(addresses []string) store {
	pool := redis.Pool{MaxIdle: 64, Dial: func() (redis.Conn, error) {
		return redis.Dial("tcp", addresses[0], redis.DialReadTimeout(timeout))
	}}
	return store{depth: pipelineDepth, call: func(l *load, client int) error {
		connection := pool.Get()
		defer connection.Close()
		// A connection keeps its first error, and Do returns it.
		for i := 0; i < pipelineDepth; i++ {
			if l.nextIsGet() {
				connection.Send("GET", l.nextKey(client))
			} else {
				connection.Send("SET", l.nextKey(client), l.value)
			}
		}
		if l.Operation != "get" {
			connection.Send("WAIT", 1, 0)
		}
		replies, err := redis.Values(connection.Do(""))
		for _, reply := range replies {
			if refusal, isRefused := reply.(redis.Error); isRefused {
				return refusal
			}
			if reply == nil {
				return errors.New("a key has no value")
			}
		}
		return err
	}}
}
