// SPDX-License-Identifier: Apache-2.0

// The adapter for etcd's Go client. libraries.py describes the commands.
package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"

	etcd "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

var (
	ctx     = context.Background()
	client  *etcd.Client
	session *concurrency.Session
	mutex   *concurrency.Mutex
)

func main() {
	connect()
	input := bufio.NewScanner(os.Stdin)
	input.Buffer(nil, 4<<20)
	for input.Scan() {
		words := strings.Split(input.Text(), " ")
		run(words[0], words[1], words[2:])
	}
}

func connect() {
	client = must(etcd.NewFromURLs(os.Args[1:]))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func run(command, key string, arguments []string) {
	defer func() {
		if err := recover(); err != nil {
			fmt.Println("error", err)
		}
	}()
	var values []string
	switch command {
	case "connect":
		connect()
	case "put":
		must(client.Put(ctx, key, arguments[0]))
	case "get":
		for _, pair := range must(client.Get(ctx, key, etcd.WithPrefix())).Kvs {
			values = append(values, string(pair.Value))
		}
	case "delete":
		must(client.Delete(ctx, key, etcd.WithPrefix()))
	case "watch":
		options := []etcd.OpOption{etcd.WithPrefix(), etcd.WithRev(must(strconv.ParseInt(arguments[0], 10, 64)))}
		if arguments[1] == "1" {
			options = append(options, etcd.WithPrevKV())
		}
		go report(client.Watch(ctx, key, options...))
	case "lease":
		session = must(concurrency.NewSession(client, concurrency.WithTTL(must(strconv.Atoi(arguments[0])))))
		must(client.Put(ctx, key, key, etcd.WithLease(session.Lease())))
	case "revoke":
		must(0, session.Close())
	case "lock":
		mutex = concurrency.NewMutex(must(concurrency.NewSession(client)), key)
		must(0, mutex.Lock(ctx))
	case "unlock":
		must(0, mutex.Unlock(ctx))
	default:
		panic("unknown command " + command)
	}
	fmt.Println("ok", strings.Join(values, " "))
}

func report(responses etcd.WatchChan) {
	for response := range responses {
		if err := response.Err(); err != nil {
			fmt.Println("interrupted", err)
		}
		for _, e := range response.Events {
			fmt.Printf("event %d %s %s %s %s\n", e.Kv.ModRevision, e.Type, e.Kv.Key, e.Kv.Value, e.PrevKv.GetValue())
		}
	}
}
