// SPDX-License-Identifier: Apache-2.0

// Times the recipes of etcd's Go client under contention. Recipes.java does the same for the Java client.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"sync"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	recipe "go.etcd.io/etcd/client/v3/experimental/recipes"
)

const clients, operations, rounds = 8, 50, 3

type operation func(session *concurrency.Session, number int)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func add(session *concurrency.Session, amounts map[string]int) {
	must(concurrency.NewSTM(session.Client(), func(txn concurrency.STM) error {
		for key, amount := range amounts {
			old, _ := strconv.Atoi(txn.Get(key)) // a missing key counts as 0
			txn.Put(key, strconv.Itoa(old+amount))
		}
		return nil
	}))
}

// Prints the last round; the earlier ones warm up.
func measure(name string, sessions []*concurrency.Session, run operation) {
	index := func() uint64 {
		return must(sessions[0].Client().Status(context.Background(), os.Args[1])).RaftIndex
	}
	for round := 1; round <= rounds; round++ {
		before, start := index(), time.Now()
		var running sync.WaitGroup
		for _, session := range sessions {
			running.Go(func() {
				for number := range operations {
					run(session, number)
				}
			})
		}
		running.Wait()
		if round == rounds {
			const all = clients * operations
			fmt.Printf("%s\tGo\t%.0f\t%.1f\n", name, all/time.Since(start).Seconds(), float64(index()-before)/all)
		}
	}
}

func main() {
	ctx := context.Background()
	var sessions []*concurrency.Session
	for range clients {
		sessions = append(sessions, must(concurrency.NewSession(must(etcd.NewFromURL(os.Args[1])))))
	}
	measure("lock", sessions, func(session *concurrency.Session, _ int) {
		mutex := concurrency.NewMutex(session, "lock")
		check(mutex.Lock(ctx))
		check(mutex.Unlock(ctx))
	})
	measure("election", sessions, func(session *concurrency.Session, _ int) {
		election := concurrency.NewElection(session, "election")
		check(election.Campaign(ctx, "me"))
		check(election.Resign(ctx))
	})
	measure("read-write lock", sessions, func(session *concurrency.Session, number int) {
		lock := recipe.NewRWMutex(session, "rw")
		if number%5 == 0 {
			check(lock.Lock())
			check(lock.Unlock())
		} else {
			check(lock.RLock())
			check(lock.RUnlock())
		}
	})
	measure("update of one key", sessions, func(session *concurrency.Session, _ int) {
		add(session, map[string]int{"counter": 1})
	})
	measure("transfer between two keys", sessions, func(session *concurrency.Session, _ int) {
		add(session, map[string]int{"from": -1, "to": 1})
	})
}
