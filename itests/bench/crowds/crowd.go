// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
)

const slowBytesPerSecond = 30_000

var ports = regexp.MustCompile(`:\d+`)

// A crowd is the clients of one load. It counts the outcomes of their calls.
type crowd struct {
	ctx      context.Context
	tls      bool
	frozen   atomic.Bool
	redials  atomic.Int64
	mutex    sync.Mutex
	served   int
	failures map[string]int
	opened   []*grpc.ClientConn
}

func newCrowd(ctx context.Context, tls bool) *crowd {
	return &crowd{ctx: ctx, tls: tls, failures: map[string]int{}}
}

func (c *crowd) count(call string, err error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if err == nil {
		c.served++
	} else {
		c.failures[ports.ReplaceAllString(fmt.Sprint(call, ": ", err), "")]++
	}
}

// A slowLink has a small receive buffer, and is read at a fixed rate.
type slowLink struct {
	net.Conn
	crowd *crowd
}

func (link slowLink) Read(buffer []byte) (int, error) {
	count, err := link.Conn.Read(buffer[:min(len(buffer), slowBytesPerSecond/10)])
	for link.crowd.frozen.Load() {
		time.Sleep(time.Second)
	}
	time.Sleep(time.Duration(count) * time.Second / slowBytesPerSecond)
	return count, err
}

// dialer returns the function that connects one client.
func (c *crowd) dialer(slow bool) func(context.Context, string) (net.Conn, error) {
	var connected atomic.Bool
	return func(ctx context.Context, target string) (net.Conn, error) {
		if connected.Swap(true) {
			c.redials.Add(1)
		}
		if !slow {
			return new(net.Dialer).DialContext(ctx, "tcp", target)
		}
		small := net.Dialer{Control: func(_, _ string, raw syscall.RawConn) error {
			return raw.Control(func(socket uintptr) {
				_ = syscall.SetsockoptInt(int(socket), syscall.SOL_SOCKET, syscall.SO_RCVBUF, 8192)
			})
		}}
		link, err := small.DialContext(ctx, "tcp", target)
		return slowLink{link, c}, err
	}
}

// connect returns clients that have made one call each.
func (c *crowd) connect(count int, slow bool) []*grpc.ClientConn {
	security := insecure.NewCredentials()
	if c.tls {
		// The member has generated its certificate.
		security = credentials.NewTLS(&tls.Config{InsecureSkipVerify: true})
	}
	clients := make([]*grpc.ClientConn, count)
	for batch := range slices.Chunk(clients, 50) {
		var connecting sync.WaitGroup
		for i := range batch {
			client, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(security),
				grpc.WithContextDialer(c.dialer(slow)),
				grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(1<<30), grpc.WaitForReady(true)))
			if err != nil {
				panic(err)
			}
			batch[i] = client
			connecting.Go(func() { _ = c.get(client, "none") })
		}
		connecting.Wait()
	}
	c.opened = append(c.opened, clients...)
	return clients
}

func (c *crowd) close() {
	c.frozen.Store(false)
	for _, client := range c.opened {
		_ = client.Close()
	}
}

func (c *crowd) get(client *grpc.ClientConn, key string) error {
	_, err := pb.NewKVClient(client).Range(c.ctx, &pb.RangeRequest{Key: []byte(key)})
	return err
}

func (c *crowd) put(client *grpc.ClientConn, key string, bytes int) error {
	_, err := pb.NewKVClient(client).Put(c.ctx, &pb.PutRequest{Key: []byte(key), Value: make([]byte, bytes)})
	return err
}
