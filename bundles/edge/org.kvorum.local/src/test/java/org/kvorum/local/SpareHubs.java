// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.api.watch.WatchHubFactory;
import org.kvorum.api.watch.WatchOptions;
import org.kvorum.api.watch.WatchSink;
import org.kvorum.api.watch.WatchStream;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.watch.LoopWatchHubFactory;

/**
 * A hub that tests can replace by another real one. All hubs listen to the store from the start, because the store
 * requires that.
 */
final class SpareHubs implements WatchHubFactory, WatchHub {
    private static final int SPARES = 4;

    private final Deque<WatchHub> hubs = new ArrayDeque<>();
    private final Deque<EventLoop> loops = new ArrayDeque<>();
    private final Queue<WatchSink> sinks = new ConcurrentLinkedQueue<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private @Nullable WatchHub present;

    @Override
    public synchronized WatchHub open(KvStore store, WatchOptions options, Environment environment, EventLoop loop) {
        for (int i = 0; i < SPARES; i++) {
            var own = environment.newEventLoop("spare-hub", failure -> {
                throw new AssertionError(failure);
            });
            loops.add(own);
            hubs.add(new LoopWatchHubFactory().open(store, options, environment, own));
        }
        present = hubs.remove();
        return this;
    }

    /** Closes the current hub. There is no other one until {@link #bring()}. */
    synchronized void take() {
        if (present != null) {
            present.close();
            // Nothing is sent after its loop has ended.
            loops.remove().close();
            present = null;
        }
        for (var sink = sinks.poll(); sink != null; sink = sinks.poll()) {
            sink.ended();
        }
    }

    void bring() {
        List<Runnable> tasks;
        synchronized (this) {
            present = hubs.remove();
            tasks = List.copyOf(waiting);
            waiting.clear();
        }
        tasks.forEach(Runnable::run);
    }

    @Override
    public synchronized void accessChanged() {
        if (present != null) {
            present.accessChanged();
        }
    }

    @Override
    public void whenOpen(Runnable task) {
        synchronized (this) {
            if (present == null) {
                waiting.add(task);
                return;
            }
        }
        task.run();
    }

    @Override
    public synchronized WatchStream open(WatchSink sink) {
        if (present == null) {
            sink.ended();
            return new SilentStream();
        }
        sinks.add(sink);
        return present.open(sink);
    }

    @Override
    public synchronized Counts counts() {
        return present == null ? new Counts(0, 0, 0, 0) : present.counts();
    }

    @Override
    public void close() {
        List<EventLoop> ending;
        synchronized (this) {
            if (present != null) {
                present.close();
            }
            hubs.forEach(WatchHub::close);
            hubs.clear();
            ending = List.copyOf(loops);
            loops.clear();
        }
        // without the lock, which a task of a loop may need
        ending.forEach(EventLoop::close);
    }
}
