// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Codec;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.GetResult;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.Watch;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.rpc.ClientFuture;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.spi.ClientRuntime;

/**
 * An in-memory copy of all keys with a prefix, which a watch keeps current. It always shows the state of one revision.
 * While no member is reachable, that is the last one that it has seen, and {@link #isStale()} says so. After a
 * compaction or a restore, it reads the keys again; only a restore can decrease its revision.
 */
public final class PrefixCache implements AutoCloseable {
    private static final int PAGE_KEYS = 1000;
    private static final int PAGE_DIVISOR = 10;
    private static final int FAILURES_BEFORE_WARNING = 3;

    private final Client client;
    private final ClientRuntime runtime;
    private final KeyRange keys;
    private final WatchListener listener;
    private final CacheProgress progress;
    private final CompletableFuture<PrefixCache> ready = new CompletableFuture<>();
    private final CompletableFuture<KvorumException> ended = new CompletableFuture<>();

    /** This object's monitor guards all state. The listener is called without it. */
    private SortedMap<Bytes, KvEntry> entries = new TreeMap<>();

    private long revision;
    private int failures;
    private boolean reloading = true;
    private @Nullable Changes changes;
    private @Nullable KvorumException end;

    private PrefixCache(Client client, KeyRange keys, Function<PrefixCache, WatchListener> listener) {
        this.client = client;
        this.runtime = ClientRuntime.of(client);
        this.keys = keys;
        this.progress = new CacheProgress(client, keys, this::compare);
        this.listener = listener.apply(this);
    }

    /** Completes with a cache when it has read the keys; see {@link #open(Client, String, WatchListener)}. */
    public static CompletableFuture<PrefixCache> open(Client client, String prefix) {
        return open(client, prefix, (revision, events) -> {});
    }

    /**
     * Completes with a cache when it has read the keys. Fails if the first read does; later ones are retried.
     *
     * @param listener is notified of each change after the cache has applied it, with the previous entries. The keys
     *     that exist initially are reported as puts; after a compaction or a restore, the difference between the old
     *     and the new state is reported. {@code ended} means that the cache is no longer updated, because of a
     *     permanent error or because the client was closed
     */
    public static CompletableFuture<PrefixCache> open(Client client, String prefix, WatchListener listener) {
        return start(client, KeyRange.prefix(Bytes.utf8(prefix)), cache -> listener)
                .whenReady(cache -> cache);
    }

    /** Returns the future for the application. If it is abandoned, the cache is closed. */
    <T> CompletableFuture<T> whenReady(Function<PrefixCache, T> conversion) {
        return ClientFuture.acquiring(ready, conversion, PrefixCache::close, runtime.scheduler());
    }

    /** Opens a cache whose listener reads it. */
    static PrefixCache start(Client client, KeyRange keys, Function<PrefixCache, WatchListener> listener) {
        var cache = new PrefixCache(client, keys, listener);
        cache.progress.start();
        var _ = cache.ready.exceptionally(failure -> {
            cache.close();
            return cache;
        });
        cache.load();
        return cache;
    }

    /**
     * Returns the entry of a key.
     *
     * @throws KvorumException if the cache is closed or no longer updated, so that stale data is not used by accident
     */
    public synchronized Optional<KvEntry> get(String key) {
        return Optional.ofNullable(current().get(Bytes.utf8(key)));
    }

    /** Returns the decoded value of a key. Each call decodes it. Throws as {@link #get(String)} does. */
    public <T> Optional<T> get(String key, Codec<T> codec) {
        return get(key).map(entry -> entry.value(codec));
    }

    /** Returns all entries in the order of their keys. Throws as {@link #get(String)} does. */
    public synchronized List<KvEntry> entries() {
        return List.copyOf(current().values());
    }

    /** Returns the entries, also if the cache has ended. */
    synchronized List<KvEntry> lastEntries() {
        return List.copyOf(entries.values());
    }

    /**
     * Completes when the cache shows this revision or a later one, for example that of the caller's own write. The
     * revision need not have changed a key of the cache. There is no time limit; cancel the future to stop waiting. It
     * fails if the cache ends. The cache's listener must not wait for it, because that delays further changes.
     */
    public CompletableFuture<Void> awaitRevision(long wanted) {
        return progress.await(wanted);
    }

    /**
     * Returns whether the cache may be out of date by more than the usual delay of a watch: from the time when the
     * client is {@linkplain ConnectionState#DISCONNECTED disconnected} until the cache has caught up, while it reads
     * the keys again, and after it has ended. Does not wait.
     */
    public boolean isStale() {
        long current;
        synchronized (this) {
            if (end != null || reloading) {
                return true;
            }
            current = revision;
        }
        return progress.isStale(current);
    }

    /** If no key is newer than the cache, and none is missing, the cache also shows the revision of the summary. */
    private synchronized void compare(GetResult summary) {
        if (!reloading
                && revision < summary.revision()
                && summary.count() == entries.size()
                && summary.first().map(KvEntry::modRevision).orElse(0L) <= revision) {
            advance(summary.revision());
        }
    }

    private synchronized void advance(long to) {
        revision = to;
        progress.reached(to);
    }

    /** Returns the revision that the cache shows. */
    public synchronized long revision() {
        return revision;
    }

    /** Returns a future that completes with the reason if the cache is no longer updated, unless it was closed. */
    public CompletableFuture<KvorumException> ended() {
        return ClientFuture.of(ended.copy(), runtime.scheduler());
    }

    private SortedMap<Bytes, KvEntry> current() {
        if (end != null) {
            throw end.withStackTrace();
        }
        return entries;
    }

    /** Ends the watch. */
    @Override
    public void close() {
        var _ = stop(new KvorumException(ErrorCode.CLIENT_CLOSED, "the cache is closed"));
    }

    private synchronized boolean stop(KvorumException reason) {
        if (end != null) {
            return false;
        }
        end = reason;
        progress.end(reason);
        stopWatching();
        return true;
    }

    private synchronized void stopWatching() {
        if (changes != null) {
            changes.watching.close();
            changes = null;
        }
    }

    private void fail(KvorumException reason) {
        if (stop(reason) && !ready.completeExceptionally(reason)) {
            ended.complete(reason);
            call(() -> listener.ended(reason));
        }
    }

    private static void call(Runnable listening) {
        try {
            listening.run();
        } catch (RuntimeException | Error e) {
            Errors.log("the listener of a cache failed", e);
        }
    }

    private void load() {
        read(Get.of(keys).limit(PAGE_KEYS), new TreeMap<>(), generation());
    }

    private long generation() {
        return runtime.history().position().generation();
    }

    private synchronized void reload() {
        reloading = true;
        stopWatching();
        runtime.afterBackoff(failures++, this::load);
    }

    private synchronized void logIfPersistent(Throwable failure) {
        if (failures == FAILURES_BEFORE_WARNING) {
            Errors.log("failed to read the keys of the cache " + keys.key().toStringUtf8() + "; retrying", failure);
        }
    }

    /** Reads the rest of the keys in pages, all at one revision. After a timeout, the pages are smaller. */
    private void read(Get request, SortedMap<Bytes, KvEntry> found, long generation) {
        synchronized (this) {
            if (end != null) {
                return;
            }
        }
        var _ = client.keyValue()
                .get(request)
                .whenCompleteAsync(
                        (page, failure) -> {
                            if (failure != null) {
                                boolean outdated = Errors.is(failure, ErrorCode.COMPACTED)
                                        || Errors.is(failure, ErrorCode.FUTURE_REVISION);
                                boolean tooLarge = Errors.is(failure, ErrorCode.DEADLINE_EXCEEDED)
                                        || Errors.is(failure, ErrorCode.REQUEST_TOO_LARGE)
                                        || Errors.of(failure).status() == StatusCode.RESOURCE_EXHAUSTED;
                                if (tooLarge && request.limit() > 1) {
                                    read(request.limit(request.limit() / PAGE_DIVISOR), found, generation);
                                } else if (outdated || ready.isDone()) {
                                    logIfPersistent(failure);
                                    runtime.fatal(failure).ifPresentOrElse(this::fail, this::reload);
                                } else {
                                    fail(Errors.of(failure));
                                }
                            } else if (generation != generation()) {
                                reload();
                            } else {
                                page.entries().forEach(entry -> found.put(entry.key(), entry));
                                long at = request.revision() == 0 ? page.revision() : request.revision();
                                request.nextPage(page)
                                        .ifPresentOrElse(
                                                next -> read(next, found, generation),
                                                () -> replace(found, at, generation));
                            }
                        },
                        runtime.scheduler().listeners());
    }

    private void replace(SortedMap<Bytes, KvEntry> found, long at, long generation) {
        var events = new ArrayList<KeyEvent>();
        synchronized (this) {
            if (end != null) {
                return;
            }
            for (var old : entries.values()) {
                if (!found.containsKey(old.key())) {
                    events.add(new KeyEvent(
                            KeyEvent.Kind.DELETE, new KvEntry(old.key(), Bytes.EMPTY, 0, at, 0, 0), Optional.of(old)));
                }
            }
            for (var entry : found.values()) {
                var old = entries.get(entry.key());
                if (!entry.equals(old)) {
                    events.add(new KeyEvent(KeyEvent.Kind.PUT, entry, Optional.ofNullable(old)));
                }
            }
            entries = found;
            reloading = false;
            advance(at);
        }
        if (!events.isEmpty()) {
            call(() -> listener.changed(at, events));
        }
        synchronized (this) {
            if (end == null) {
                changes = new Changes(at + 1);
                // A later change of the history ends the watch.
                if (generation != generation()) {
                    reload();
                }
            }
        }
        ready.complete(this);
    }

    /** One watch. It is ignored once it is replaced. */
    private final class Changes implements WatchListener {
        private final Watch.Watching watching;

        /** Keys that were created and deleted before the revision of the cache. Only the listener sees them. */
        private final Map<Bytes, KvEntry> bygone = new HashMap<>();

        Changes(long from) {
            watching = client.watch().watch(WatchRequest.of(keys).from(from), this);
        }

        @Override
        public void changed(long changedRevision, List<KeyEvent> events) {
            var withPrevious = new ArrayList<KeyEvent>();
            synchronized (PrefixCache.this) {
                if (changes != this) {
                    return;
                }
                var state = changedRevision <= revision ? bygone : entries;
                for (var event : events) {
                    var key = event.entry().key();
                    var old = event.isDelete() ? state.remove(key) : state.put(key, event.entry());
                    withPrevious.add(new KeyEvent(event.kind(), event.entry(), Optional.ofNullable(old)));
                }
                advance(Math.max(revision, changedRevision));
                failures = 0;
            }
            call(() -> listener.changed(changedRevision, withPrevious));
        }

        /** Also called after a compaction. */
        @Override
        public void ended(KvorumException reason) {
            runtime.fatal(reason).ifPresentOrElse(PrefixCache.this::fail, () -> {
                synchronized (PrefixCache.this) {
                    if (changes == this) {
                        reload();
                    }
                }
            });
        }
    }
}
