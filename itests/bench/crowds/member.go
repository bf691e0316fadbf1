// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

const address = "127.0.0.1:2379"

// A member is a server process in a control group that limits its memory.
type member struct {
	directory string
	group     string
	process   *os.Process
	exited    chan struct{}
}

// start returns when the member serves. Call stop after an error too.
func start(ctx context.Context, program string, mib int, tls bool, onExit func()) (*member, error) {
	root, limit := "/sys/fs/cgroup/memory", "memory.limit_in_bytes"
	if _, err := os.Stat(root); err != nil {
		root, limit = "/sys/fs/cgroup", "memory.max"
	}
	name := fmt.Sprint("kvorum-crowds-", os.Getpid())
	m := &member{directory: filepath.Join(os.TempDir(), name), group: filepath.Join(root, name), exited: make(chan struct{})}
	if err := errors.Join(os.Mkdir(m.directory, 0o700), os.Mkdir(m.group, 0o755),
		os.WriteFile(filepath.Join(m.group, limit), fmt.Append(nil, mib<<20), 0o644)); err != nil {
		return m, err
	}
	url := "http://" + address
	if tls {
		url = "https://" + address
	}
	logFile := filepath.Join(m.directory, "log")
	command := exec.Command("sh", "-c", `echo $$ >"$0/cgroup.procs" && exec nice -n -19 "$@"`, m.group, program,
		"--data-dir", filepath.Join(m.directory, "data"), "--unsafe-no-fsync", "--log-outputs", logFile,
		"--listen-client-urls", url, "--advertise-client-urls", url, fmt.Sprint("--auto-tls=", tls))
	if err := command.Start(); err != nil {
		return m, err
	}
	m.process = command.Process
	go func() {
		_ = command.Wait()
		close(m.exited)
		onExit()
	}()
	for ctx.Err() == nil {
		if text, _ := os.ReadFile(logFile); bytes.Contains(text, []byte("ready to serve client requests")) {
			return m, nil
		}
		time.Sleep(100 * time.Millisecond)
	}
	return m, ctx.Err()
}

func (m *member) hasExited() bool {
	select {
	case <-m.exited:
		return true
	case <-time.After(100 * time.Millisecond):
		return false
	}
}

func (m *member) stop() {
	if m.process != nil {
		_ = m.process.Kill()
		<-m.exited
	}
	_ = os.RemoveAll(m.directory)
	_ = os.Remove(m.group)
}
