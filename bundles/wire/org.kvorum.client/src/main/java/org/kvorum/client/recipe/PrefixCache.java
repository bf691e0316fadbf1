// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Watch;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.Errors;
import org.kvorum.command.KeyRange;
import org.slf4j.LoggerFactory;

/**
 * An in-memory copy of all keys with a prefix, which a watch keeps current. It always shows the state of one revision,
 * and never goes back. While no member is reachable, that is the last one that it has seen. After a compaction, it
 * reads the keys again.
 */
public final class PrefixCache implements AutoCloseable {
    private static final int PAGE_KEYS = 1000;
    private static final Executor LATER = CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS);

    private final Client client;
    private final KeyRange keys;
    private final WatchListener listener;
    private final CompletableFuture<PrefixCache> ready = new CompletableFuture<>();
    private final CompletableFuture<KvorumException> ended = new CompletableFuture<>();

    /** This object's monitor guards all state. The listener is called without it. */
    private SortedMap<Bytes, KvEntry> entries = new TreeMap<>();

    private long revision;
    private Watch.@Nullable Watching watching;
    private @Nullable KvorumException end;

    private PrefixCache(Client client, KeyRange keys, Function<PrefixCache, WatchListener> listener) {
        this.client = client;
        this.keys = keys;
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
     *     that exist initially are reported as puts; after a compaction, the difference between the old and the new
     *     state is reported. {@code ended} means that the cache is no longer updated
     */
    public static CompletableFuture<PrefixCache> open(Client client, String prefix, WatchListener listener) {
        return open(client, KeyRange.prefix(Bytes.utf8(prefix)), cache -> listener);
    }

    /** Opens a cache whose listener reads it. */
    static CompletableFuture<PrefixCache> open(
            Client client, KeyRange keys, Function<PrefixCache, WatchListener> listener) {
        var cache = new PrefixCache(client, keys, listener);
        var unused = cache.ready.exceptionally(failure -> {
            cache.close();
            return cache;
        });
        cache.load();
        return cache.ready;
    }

    /**
     * Returns the entry of a key.
     *
     * @throws KvorumException if the cache is closed or no longer updated, so that stale data is not used by accident
     */
    public synchronized Optional<KvEntry> get(String key) {
        return Optional.ofNullable(current().get(Bytes.utf8(key)));
    }

    /** Returns all entries in the order of their keys. Throws as {@link #get} does. */
    public synchronized List<KvEntry> entries() {
        return List.copyOf(current().values());
    }

    /** Returns the revision of the last read or change. */
    public synchronized long revision() {
        return revision;
    }

    /** Returns a future that completes with the reason if the cache is no longer updated, unless it was closed. */
    public CompletableFuture<KvorumException> ended() {
        return ended.copy();
    }

    private SortedMap<Bytes, KvEntry> current() {
        if (end != null) {
            throw end;
        }
        return entries;
    }

    /** Ends the watch. */
    @Override
    public void close() {
        var unused = stop(new KvorumException(ErrorCode.CLIENT_CLOSED));
    }

    private synchronized boolean stop(KvorumException reason) {
        if (end != null) {
            return false;
        }
        end = reason;
        stopWatching();
        return true;
    }

    private synchronized void stopWatching() {
        if (watching != null) {
            watching.close();
        }
    }

    private void fail(KvorumException reason) {
        if (stop(reason) && !ready.completeExceptionally(reason)) {
            ended.complete(reason);
            listener.ended(reason);
        }
    }

    private synchronized void load() {
        if (end == null) {
            read(keys, 0, new TreeMap<>());
        }
    }

    /** Reads the rest of the keys in pages, all at one revision. Listeners must not run on a loop of a member. */
    private void read(KeyRange rest, long at, SortedMap<Bytes, KvEntry> found) {
        var unused = client.keyValue().get(Get.of(rest).limit(PAGE_KEYS).at(at)).whenCompleteAsync((page, failure) -> {
            if (failure == null) {
                page.entries().forEach(entry -> found.put(entry.key(), entry));
                long fixed = at == 0 ? page.revision() : at;
                if (page.more()) {
                    read(new KeyRange(found.lastKey().concat(Bytes.of((byte) 0)), keys.rangeEnd()), fixed, found);
                } else {
                    replace(found, fixed);
                }
            } else if (Errors.is(failure, ErrorCode.COMPACTED) || (ready.isDone() && Errors.isRetryable(failure))) {
                LATER.execute(this::load);
            } else {
                fail(Errors.of(failure));
            }
        });
    }

    private void replace(SortedMap<Bytes, KvEntry> found, long at) {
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
            revision = at;
        }
        try {
            if (!events.isEmpty()) {
                listener.changed(at, events);
            }
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(PrefixCache.class).warn("the listener of a cache failed", e);
        }
        synchronized (this) {
            if (end == null) {
                watching = client.watch().watch(WatchRequest.of(keys).from(at + 1), new Changes());
            }
        }
        ready.complete(this);
    }

    private final class Changes implements WatchListener {
        @Override
        public void changed(long changedRevision, List<KeyEvent> events) {
            var withPrevious = new ArrayList<KeyEvent>();
            synchronized (PrefixCache.this) {
                for (var event : events) {
                    var key = event.entry().key();
                    var old = event.isDelete() ? entries.remove(key) : entries.put(key, event.entry());
                    withPrevious.add(new KeyEvent(event.kind(), event.entry(), Optional.ofNullable(old)));
                }
                revision = changedRevision;
            }
            listener.changed(changedRevision, withPrevious);
        }

        @Override
        public void compacted(long fromRevision, long nextRevision) {
            stopWatching();
            load();
        }

        @Override
        public void ended(KvorumException reason) {
            fail(reason);
        }
    }
}
