// SPDX-License-Identifier: Apache-2.0

// Crowds measures how a member serves more clients than its memory has room for. Start it with the script run.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"syscall"
	"time"
)

// A load ends after this time, and the calls that are left count as failed.
const timeLimit = 300 * time.Second

func main() {
	selected := flag.String("loads", "", "a regular expression for the names of the loads")
	delay := flag.Duration("delay", 0, "the delay of each packet")
	isPrompt := flag.Bool("prompt", false, "internal: run only the prompt clients")
	tls := flag.Bool("tls", false, "internal: the prompt clients use TLS")
	flag.Parse()
	if *isPrompt {
		if err := prompt(*tls); err != nil {
			log.Fatal(err)
		}
		return
	}
	names := regexp.MustCompile(*selected)
	if *delay > 0 {
		netem := exec.Command("tc", "qdisc", "add", "dev", "lo", "root", "netem", "limit", "1000000", "delay", delay.String())
		if output, err := netem.CombinedOutput(); err != nil {
			log.Fatalf("tc: %v: %s", err, output)
		}
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	fmt.Println("| load | MiB | server | seconds | served | failed | disconnected | prompt get: p90, ms | p99 | idle p99 |")
	fmt.Println("|---|---:|---|---:|---:|---:|---:|---:|---:|---:|")
	for _, each := range loads {
		for _, program := range flag.Args() {
			if ctx.Err() == nil && names.MatchString(fmt.Sprint(each.name, " ", each.mib)) {
				fmt.Printf("| %s | %d | %s | %s |\n", each.name, each.mib, filepath.Base(program), measure(ctx, each, program))
			}
		}
	}
}

// measure returns the cells of a row. The reasons of failures go to the log.
func measure(parent context.Context, each load, program string) string {
	ctx, cancel := context.WithTimeout(parent, timeLimit)
	defer cancel()
	member, err := start(ctx, program, each.mib, each.tls, cancel)
	defer member.stop()
	if err != nil {
		return "did not start: " + err.Error()
	}
	clients := newCrowd(ctx, each.tls)
	defer clients.close()
	if err := each.prepare(clients); err != nil {
		return "no data: " + err.Error()
	}
	// The first probe warms the member up.
	clients.probe(func() { time.Sleep(5 * time.Second) })
	idle := clients.probe(func() { time.Sleep(5 * time.Second) })
	clients.served = 0
	work := each.connect(clients)
	began := time.Now()
	busy := clients.probe(work)
	if member.hasExited() {
		return fmt.Sprintf("exits after %.0f | | | | | |", time.Since(began).Seconds())
	}
	failed := 0
	for reason, count := range clients.failures {
		log.Printf("%d times: %s", count, reason)
		failed += count
	}
	return fmt.Sprintf("%.0f | %d | %d | %d | %.1f | %.1f | %.1f", time.Since(began).Seconds(), clients.served, failed,
		clients.redials.Load(), busy.P90.Seconds()*1000, busy.P99.Seconds()*1000, idle.P99.Seconds()*1000)
}
