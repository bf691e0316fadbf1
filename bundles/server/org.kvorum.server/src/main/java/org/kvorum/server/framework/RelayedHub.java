// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.api.watch.WatchHubFactory;
import org.kvorum.api.watch.WatchSink;
import org.kvorum.api.watch.WatchStream;
import org.kvorum.concurrent.EventLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watch hub of a member. Passes calls to the current hub, which can be replaced. Without a current hub, new streams
 * end immediately. Thread-safe.
 */
final class RelayedHub implements WatchHub {
    private static final Logger LOG = LoggerFactory.getLogger(RelayedHub.class);
    private static final long QUIET_MILLIS_MAX = 5_000;
    private static final Counts NONE = new Counts(0, 0, 0, 0);

    private final Function<WatchHubFactory, WatchHub> open;
    private final EventLoop loop;
    private final Consumer<RelayedHub> closed;
    private final Set<RelayedStream> streams = ConcurrentHashMap.newKeySet();
    private volatile @Nullable WatchHub current;

    /** The tasks of {@link #whenOpen} that wait for a hub. */
    private final List<Runnable> waiting = new ArrayList<>();

    private boolean ended;

    /**
     * Creates the relay without a hub.
     *
     * @param loop the loop of the hubs, on which sinks are ended
     */
    RelayedHub(Function<WatchHubFactory, WatchHub> open, EventLoop loop, Consumer<RelayedHub> closed) {
        this.open = open;
        this.loop = loop;
        this.closed = closed;
    }

    /** Closes the current hub, ends all streams, and opens a hub of the factory, if there is one. */
    synchronized void setTarget(@Nullable WatchHubFactory factory) {
        if (ended) {
            // The relay was closed just now: a hub that is opened here would never be closed.
            return;
        }
        endHub();
        streams.forEach(RelayedStream::end);
        streams.clear();
        current = factory == null ? null : open.apply(factory);
        if (current != null) {
            waiting.forEach(this::tell);
            waiting.clear();
        }
    }

    /**
     * Waits until the loop has run the tasks of the closed hub, so that its bundle can be unloaded. Must not be called
     * on the loop.
     */
    void awaitQuiet() {
        var behind = new CompletableFuture<Void>();
        loop.execute(() -> behind.complete(null));
        try {
            behind.get(QUIET_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn("the replaced watch hub is still busy");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether there is no hub. Never blocks. */
    @Override
    public boolean isMissing() {
        return current == null;
    }

    private void endHub() {
        var hub = current;
        if (hub != null) {
            hub.close();
        }
    }

    @Override
    public synchronized WatchStream open(WatchSink sink) {
        var hub = current;
        var stream = new RelayedStream(sink, loop, streams::remove);
        if (hub == null) {
            stream.end();
        } else {
            stream.attach(hub);
            streams.add(stream);
        }
        return stream;
    }

    @Override
    public synchronized void whenOpen(Runnable task) {
        if (current != null) {
            tell(task);
        } else if (!ended) {
            waiting.add(task);
        }
    }

    private void tell(Runnable waiter) {
        loop.execute(() -> {
            try {
                waiter.run();
            } catch (RuntimeException | LinkageError | AssertionError e) {
                LOG.atError().setCause(e).log("a task that waited for the watch hub failed");
            }
        });
    }

    @Override
    public void accessChanged() {
        var hub = current;
        if (hub != null) {
            hub.accessChanged();
        }
    }

    @Override
    public Counts counts() {
        var hub = current;
        return hub == null ? NONE : hub.counts();
    }

    @Override
    public synchronized void close() {
        ended = true;
        closed.accept(this);
        endHub();
        current = null;
        streams.clear();
        waiting.clear();
    }
}
