package main

import (
	"bufio"
	"errors"
	"net"
	"strconv"
	"sync"
	"time"
)

// With 64 requests in flight there are two pipelines. Redis works on one while this program reads the other.
const pipelineDepth = 32

// pipeline speaks the protocol itself, because a library needs more CPU for a get than Redis does.
type pipeline struct {
	connection net.Conn
	replies    *bufio.Reader
	commands   []byte
}

// connectRedis sends to the primary. The writes of a pipeline count when a replica has them.
func connectRedis(addresses []string) store {
	var pipelines sync.Map
	return store{depth: pipelineDepth, call: func(l *load, client int) error {
		own, isOpen := pipelines.Load(client)
		if !isOpen {
			connection, err := net.Dial("tcp", addresses[0])
			if err != nil {
				return err
			}
			own = &pipeline{connection: connection, replies: bufio.NewReaderSize(connection, 1<<16)}
			pipelines.Store(client, own)
		}
		err := own.(*pipeline).exchange(l, client)
		if err != nil {
			own.(*pipeline).connection.Close()
			pipelines.Delete(client)
		}
		return err
	}}
}

func (p *pipeline) exchange(l *load, client int) error {
	p.commands = p.commands[:0]
	for i := 0; i < pipelineDepth; i++ {
		if l.nextIsGet() {
			p.add("GET", l.nextKey(client))
		} else {
			p.add("SET", l.nextKey(client), l.value)
		}
	}
	missing := pipelineDepth
	if l.Operation != "get" {
		p.add("WAIT", "1", "0")
		missing++
	}
	p.connection.SetDeadline(time.Now().Add(timeout))
	_, err := p.connection.Write(p.commands)
	for ; err == nil && missing > 0; missing-- {
		err = p.skipReply(l.ValueBytes)
	}
	return err
}

func (p *pipeline) add(words ...string) {
	p.addLength('*', len(words))
	for _, word := range words {
		p.addLength('$', len(word))
		p.commands = append(append(p.commands, word...), "\r\n"...)
	}
}

func (p *pipeline) addLength(kind byte, length int) {
	p.commands = append(strconv.AppendInt(append(p.commands, kind), int64(length), 10), "\r\n"...)
}

// skipReply fails for an error (`-…`) and for a missing value (`$-1`).
func (p *pipeline) skipReply(valueBytes int) error {
	line, err := p.replies.ReadSlice('\n')
	if err != nil {
		return err
	}
	if line[0] == '-' || line[1] == '-' {
		return errors.New("Redis answered " + string(line))
	}
	if line[0] == '$' {
		_, err = p.replies.Discard(valueBytes + len("\r\n"))
	}
	return err
}
