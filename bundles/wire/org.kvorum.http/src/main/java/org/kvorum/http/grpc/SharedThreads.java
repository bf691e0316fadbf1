// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of several owners on a limited number of threads. An owner gets another thread only while it has fewer
 * than are free. So one owner can use half of the threads, and another one always finds some. The same rule applies to
 * the memory of the tasks, except for the first task of an owner. Thread-safe.
 */
final class SharedThreads implements AutoCloseable {
    private static final int IDLE_SECONDS = 5;

    private final ThreadPoolExecutor threads;
    private final Executor executor;
    private final int waitingMax;

    /** The owners with tasks; the next one comes first. */
    private final Map<String, Owner> owners = new LinkedHashMap<>();

    private int free;
    private long freeMemory;
    private int waiting;
    private boolean closed;

    private record Task(long memory, Runnable job) {}

    private static final class Owner {
        private final Queue<Task> waiting = new ArrayDeque<>(1);
        private int running;
        private long memory;
    }

    /**
     * Creates the object without threads; they start when they are needed, and end when they are idle.
     *
     * @param instead runs the tasks in place of these threads
     */
    SharedThreads(String name, int count, long memory, int waitingMax, @Nullable Executor instead) {
        this.freeMemory = memory;
        this.free = count;
        this.waitingMax = waitingMax;
        this.threads = new ThreadPoolExecutor(
                count, count, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    var thread = new Thread(task, name);
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
        this.executor = instead == null ? threads : instead;
    }

    /** Returns whether a task is waiting for a thread. */
    synchronized boolean isContended() {
        return waiting > 0;
    }

    /** Runs the task when it is the owner's turn. Returns {@code false} if too many tasks are waiting. */
    synchronized boolean execute(String owner, long memory, Runnable job) {
        if (closed || waiting == waitingMax) {
            return false;
        }
        owners.computeIfAbsent(owner, absent -> new Owner()).waiting.add(new Task(memory, job));
        waiting++;
        startAll();
        return true;
    }

    private void startAll() {
        for (var next = next(); next != null; next = next()) {
            var name = next.getKey();
            var owner = next.getValue();
            owners.remove(name);
            owners.put(name, owner);
            var task = owner.waiting.remove();
            waiting--;
            free--;
            owner.running++;
            freeMemory -= task.memory();
            owner.memory += task.memory();
            executor.execute(() -> {
                try {
                    task.job().run();
                } finally {
                    ended(name, owner, task);
                }
            });
        }
    }

    /** Returns the first owner that may start a task; {@code null} if there is none. */
    private Map.@Nullable Entry<String, Owner> next() {
        for (var entry : owners.entrySet()) {
            var owner = entry.getValue();
            var task = owner.waiting.peek();
            if (task != null
                    && owner.running < free
                    && (owner.running == 0 || owner.memory + task.memory() <= freeMemory)) {
                return entry;
            }
        }
        return null;
    }

    private synchronized void ended(String name, Owner owner, Task task) {
        freeMemory += task.memory();
        owner.memory -= task.memory();
        free++;
        owner.running--;
        if (owner.running == 0 && owner.waiting.isEmpty()) {
            owners.remove(name);
        }
        if (!closed) {
            startAll();
        }
    }

    /**
     * Forgets the waiting tasks. The running ones end with their calls: an interrupt would close the database file that
     * they read.
     */
    @Override
    public synchronized void close() {
        closed = true;
        threads.shutdown();
    }
}
