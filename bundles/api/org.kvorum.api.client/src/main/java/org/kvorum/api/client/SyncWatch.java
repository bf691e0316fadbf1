// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.listener.WatchListener;

/**
 * A watch whose changes are taken by a blocking loop; see {@link SyncClient#watch}. If about 1 MiB of changes is
 * unread, the watch pauses, and further changes stay in the store. It holds no thread meanwhile. Thread-safe; each
 * revision goes to one caller.
 *
 * <p>If the watch ends, its unread changes are returned first. Then each call throws the reason as a
 * {@link KvorumException}, for example {@code COMPACTED} if the reader has fallen behind a compaction.
 */
public final class SyncWatch implements Iterable<SyncWatch.Changes>, AutoCloseable {
    private static final long BUFFER_BYTES = 1 << 20;
    private static final long ENTRY_OVERHEAD_BYTES = 128;

    private final Watch watches;
    private final WatchRequest request;

    /** Guards the fields below. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private final Queue<Changes> unread = new ArrayDeque<>();
    private long unreadBytes;
    private long lastRevision;

    /** It is {@code null} while the watch is paused. */
    private Watch.@Nullable Watching watching;

    private @Nullable KvorumException end;
    private boolean closed;

    /**
     * The changes of one revision.
     *
     * @param revision the revision
     * @param events the changes of the watched keys, in order; never empty
     */
    public record Changes(long revision, List<KeyEvent> events) {
        public Changes {
            events = List.copyOf(events);
        }
    }

    private SyncWatch(Watch watches, WatchRequest request) {
        this.watches = watches;
        this.request = request;
    }

    static SyncWatch open(Watch watches, WatchRequest request) throws InterruptedException {
        var watch = new SyncWatch(watches, request);
        try {
            SyncClient.await(watch.start(request).created());
        } catch (CancellationException paused) {
            // The first response has filled the buffer.
        } catch (InterruptedException | RuntimeException e) {
            watch.close();
            throw e;
        }
        return watch;
    }

    private Watch.Watching start(WatchRequest from) {
        lock.lock();
        try {
            watching = watches.watch(from, new Buffering());
            return watching;
        } finally {
            lock.unlock();
        }
    }

    /** Waits for the next revision. The result is empty if the time has passed, or if the watch is closed. */
    public Optional<Changes> poll(Duration wait) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long nanos = TimeUnit.NANOSECONDS.convert(wait);
            while (unread.isEmpty()) {
                if (end != null && !closed) {
                    throw end.withStackTrace();
                } else if (closed || nanos <= 0) {
                    return Optional.empty();
                }
                nanos = changed.awaitNanos(nanos);
            }
            var next = unread.remove();
            unreadBytes -= bytes(next);
            if (watching == null && unread.isEmpty()) {
                var _ = start(request.from(lastRevision + 1));
            }
            return Optional.of(next);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns an iterator that waits for each revision, and ends when the watch is closed. If the thread is
     * interrupted, it throws a {@link KvorumException} with {@code REQUEST_CANCELED}.
     */
    @Override
    public Iterator<Changes> iterator() {
        return Stream.generate(this::take)
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .iterator();
    }

    private Optional<Changes> take() {
        try {
            return poll(ChronoUnit.FOREVER.getDuration());
        } catch (InterruptedException e) {
            throw SyncClient.interrupted();
        }
    }

    /** Stops the watch, and drops the unread changes. A loop in another thread ends. */
    @Override
    public void close() {
        update(() -> {
            closed = true;
            unread.clear();
            pause();
        });
    }

    private void pause() {
        if (watching != null) {
            watching.close();
            watching = null;
        }
    }

    private void update(Runnable change) {
        lock.lock();
        try {
            change.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private static long bytes(Changes changes) {
        return changes.events().stream()
                .flatMap(event -> Stream.concat(Stream.of(event.entry()), event.previous().stream()))
                .mapToLong(entry -> ENTRY_OVERHEAD_BYTES
                        + entry.key().length()
                        + entry.value().length())
                .sum();
    }

    private final class Buffering implements WatchListener {
        @Override
        public void changed(long revision, List<KeyEvent> events) {
            var changes = new Changes(revision, events);
            update(() -> {
                if (!closed) {
                    unread.add(changes);
                    lastRevision = revision;
                    unreadBytes += bytes(changes);
                    if (unreadBytes >= BUFFER_BYTES) {
                        pause();
                    }
                }
            });
        }

        @Override
        public void ended(KvorumException reason) {
            update(() -> end = reason);
        }
    }
}
