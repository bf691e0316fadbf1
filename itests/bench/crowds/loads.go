// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
)

// A load connects its clients, and returns their work.
type load struct {
	name    string
	mib     int
	tls     bool
	connect func(*crowd) func()
}

var loads = []load{
	{"700 caches list 5,000 keys and watch", 1024, false, caches(700)},
	{"1,200 transactions of 100 gets", 1024, false, transactions(300, 4)},
	{"1,200 transactions of 100 gets", 512, false, transactions(300, 4)},
	{"900 slow clients get 4 × 60 kB", 1024, false, slowGets(900, 4, "large")},
	{"900 slow clients get 4 × 60 kB", 512, false, slowGets(900, 4, "large")},
	{"2,000 slow clients get 4 × 60 kB", 512, false, slowGets(2000, 4, "large")},
	{"900 slow clients with TLS", 512, true, slowGets(900, 4, "large")},
	{"900 slow clients of the gateway", 512, false, slowGateway(900, 3)},
	{"100 slow clients get 1 MB", 512, false, slowGets(100, 1, "huge")},
	{"200 slow clients renew a lease 15,000 times", 512, false, slowRenewals(200, 15_000)},
	{"1,000 frozen clients with TLS", 512, true, frozenGets(1000, 4)},
}

func (load) prepare(c *crowd) error {
	client := c.connect(1, false)[0]
	err := errors.Join(c.put(client, "small", 100), c.put(client, "medium", 20_000), c.put(client, "large", 60_000),
		c.put(client, "huge", 1_000_000))
	for i := 0; i < 5000 && err == nil; i++ {
		err = c.put(client, fmt.Sprintf("short/%04d", i), 10)
	}
	for i := 0; i < 100 && err == nil; i++ {
		err = c.put(client, fmt.Sprint("long/", i), 900)
	}
	if err == nil {
		_, err = pb.NewLeaseClient(client).LeaseGrant(c.ctx, &pb.LeaseGrantRequest{ID: 1, TTL: 3600})
	}
	return err
}

// together makes so many calls on each client at once.
func together(c *crowd, clients []*grpc.ClientConn, calls int, name string, call func(*grpc.ClientConn) error) func() {
	return func() {
		var running sync.WaitGroup
		for _, client := range clients {
			for range calls {
				running.Go(func() { c.count(name, call(client)) })
			}
		}
		running.Wait()
	}
}

// watch returns after the response to its creation, or follows the events until an error.
func watch(ctx context.Context, client *grpc.ClientConn, request *pb.WatchCreateRequest, follow bool) error {
	stream, err := pb.NewWatchClient(client).Watch(ctx)
	if err == nil {
		err = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: request}})
	}
	for first := true; err == nil && (first || follow); first = false {
		var response *pb.WatchResponse
		if response, err = stream.Recv(); err == nil && response.Canceled {
			err = errors.New(response.CancelReason)
		}
	}
	return err
}

func caches(clients int) func(*crowd) func() {
	from, to := []byte("short/"), []byte("short0")
	return func(c *crowd) func() {
		return together(c, c.connect(clients, false), 2, "list and watch", func(client *grpc.ClientConn) error {
			if _, err := pb.NewKVClient(client).Range(c.ctx, &pb.RangeRequest{Key: from, RangeEnd: to}); err != nil {
				return err
			}
			return watch(c.ctx, client, &pb.WatchCreateRequest{Key: from, RangeEnd: to}, false)
		})
	}
}

func transactions(clients, calls int) func(*crowd) func() {
	var gets pb.TxnRequest
	for i := range 100 {
		get := &pb.RangeRequest{Key: fmt.Append(nil, "long/", i)}
		gets.Success = append(gets.Success, &pb.RequestOp{Request: &pb.RequestOp_RequestRange{RequestRange: get}})
	}
	return func(c *crowd) func() {
		return together(c, c.connect(clients, false), calls, "txn", func(client *grpc.ClientConn) error {
			_, err := pb.NewKVClient(client).Txn(c.ctx, &gets)
			return err
		})
	}
}

// slowGets has 100 slow watchers too.
func slowGets(clients, calls int, key string) func(*crowd) func() {
	return func(c *crowd) func() {
		ctx, cancel := context.WithCancel(c.ctx)
		watchers := together(c, c.connect(100, true), 1, "watch", func(client *grpc.ClientConn) error {
			if err := watch(ctx, client, &pb.WatchCreateRequest{Key: []byte("watched")}, true); ctx.Err() == nil {
				return err
			}
			return nil
		})
		gets := together(c, c.connect(clients, true), calls, "get", func(client *grpc.ClientConn) error {
			return c.get(client, key)
		})
		return func() {
			var watching sync.WaitGroup
			watching.Go(watchers)
			gets()
			cancel()
			watching.Wait()
		}
	}
}

// frozenGets reads nothing for 20 s. Only the prompt clients count, because the others may be disconnected.
func frozenGets(clients, calls int) func(*crowd) func() {
	return func(c *crowd) func() {
		frozen := c.connect(clients, true)
		return func() {
			c.frozen.Store(true)
			for _, client := range frozen {
				for range calls {
					go func() { _ = c.get(client, "large") }()
				}
			}
			time.Sleep(20 * time.Second)
		}
	}
}

func slowRenewals(clients, renewals int) func(*crowd) func() {
	return func(c *crowd) func() {
		return together(c, c.connect(clients, true), 1, "renewal", func(client *grpc.ClientConn) error {
			stream, err := pb.NewLeaseClient(client).LeaseKeepAlive(c.ctx)
			if err != nil {
				return err
			}
			go func() {
				for i := 0; i < renewals && stream.Send(&pb.LeaseKeepAliveRequest{ID: 1}) == nil; i++ {
				}
			}()
			for i := 0; i < renewals && err == nil; i++ {
				_, err = stream.Recv()
			}
			return err
		})
	}
}

func slowGateway(clients, calls int) func(*crowd) func() {
	return func(c *crowd) func() {
		return func() {
			var running sync.WaitGroup
			for range clients {
				dial := c.dialer(true)
				client := http.Client{Transport: &http.Transport{
					DialContext: func(ctx context.Context, _, target string) (net.Conn, error) { return dial(ctx, target) },
				}}
				running.Go(func() {
					defer client.CloseIdleConnections()
					for range calls {
						c.count("gateway", getAsJSON(c.ctx, &client))
					}
				})
			}
			running.Wait()
		}
	}
}

// getAsJSON gets the key "large".
func getAsJSON(ctx context.Context, client *http.Client) error {
	body := strings.NewReader(`{"key": "bGFyZ2U="}`)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+address+"/v3/kv/range", body)
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if _, err = io.Copy(io.Discard, response.Body); err == nil && response.StatusCode != http.StatusOK {
		err = errors.New(response.Status)
	}
	return err
}
