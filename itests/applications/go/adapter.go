// SPDX-License-Identifier: Apache-2.0

// The adapter for etcd's Go client. libraries.py describes the commands.
package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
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
	config := etcd.Config{Endpoints: os.Args[1:]}
	if password := os.Getenv("PASSWORD"); password != "" {
		config.Username, config.Password = "root", password
	}
	if name := os.Getenv("CERTIFICATE"); name != "" {
		own := must(tls.LoadX509KeyPair(name+".crt", name+".key"))
		config.TLS = &tls.Config{Certificates: []tls.Certificate{own}, RootCAs: x509.NewCertPool()}
		config.TLS.RootCAs.AppendCertsFromPEM(must(os.ReadFile(os.Getenv("CA"))))
	}
	client = must(etcd.New(config))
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
		id := must(client.Grant(ctx, must(strconv.ParseInt(arguments[0], 10, 64)))).ID
		// The client gives up a lease if a restart delays its first keep-alive by five seconds.
		first, cancel := context.WithCancel(ctx)
		defer cancel()
		<-must(client.KeepAlive(first, id))
		session = must(concurrency.NewSession(client, concurrency.WithLease(id)))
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
