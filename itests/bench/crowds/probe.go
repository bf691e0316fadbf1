// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// A report is what the prompt clients have seen.
type report struct {
	P90, P99 time.Duration
	Redials  int64
	Failures map[string]int
}

// probe runs the prompt clients beside the work, and counts their failures. They have their own process. In this one,
// they would wait for the crowd's goroutines and garbage collections.
func (c *crowd) probe(work func()) report {
	var seen report
	// The script run has lowered the priority of this process.
	command := exec.CommandContext(c.ctx, "nice", "-n", "-19", os.Args[0], "-prompt", fmt.Sprint("-tls=", c.tls))
	input, inputErr := command.StdinPipe()
	output, outputErr := command.StdoutPipe()
	err := errors.Join(inputErr, outputErr)
	if err == nil {
		err = command.Start()
	}
	if err == nil {
		reports := json.NewDecoder(output)
		if err = reports.Decode(&seen); err == nil {
			work()
			err = errors.Join(input.Close(), reports.Decode(&seen))
		}
		err = errors.Join(err, command.Wait())
	}
	if err != nil {
		c.count("prompt client", err)
	}
	c.redials.Add(seen.Redials)
	for reason, count := range seen.Failures {
		c.failures[reason] += count
	}
	return seen
}

// prompt runs two clients until the end of standard input. One gets 100 B and 20 kB at a fixed rate. The other puts
// 100 kB, and writes the key that the watchers follow. It prints an empty report when they have begun, and the real one
// at the end.
func prompt(tls bool) error {
	c := newCrowd(context.Background(), tls)
	clients := c.connect(2, false)
	c.count("prompt client", c.get(clients[0], "medium"))
	var done atomic.Bool
	var running sync.WaitGroup
	var mutex sync.Mutex
	var latencies []time.Duration
	get := func(key string, due time.Time) {
		c.count("prompt client", c.get(clients[0], key))
		mutex.Lock()
		defer mutex.Unlock()
		latencies = append(latencies, time.Since(due))
	}
	// A client that waited for each response would count a stall only once, however long it is.
	running.Go(func() {
		began := time.Now()
		for i := 0; i == 0 || !done.Load(); i++ {
			due := began.Add(time.Duration(i) * 10 * time.Millisecond)
			time.Sleep(time.Until(due))
			running.Go(func() { get([]string{"small", "medium"}[i%2], due) })
		}
	})
	running.Go(func() {
		for ; !done.Load(); time.Sleep(250 * time.Millisecond) {
			c.count("prompt client", c.put(clients[1], "written", 100_000))
			c.count("prompt client", c.put(clients[1], "watched", 5_000))
		}
	})
	reports := json.NewEncoder(os.Stdout)
	if err := reports.Encode(report{}); err != nil {
		return err
	}
	_, err := io.Copy(io.Discard, os.Stdin)
	done.Store(true)
	running.Wait()
	slices.Sort(latencies)
	count := len(latencies)
	return errors.Join(err, reports.Encode(report{latencies[count*9/10], latencies[count*99/100], c.redials.Load(), c.failures}))
}
