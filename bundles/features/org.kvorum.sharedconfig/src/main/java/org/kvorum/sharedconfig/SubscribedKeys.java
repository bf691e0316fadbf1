// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sharedconfig;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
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
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.spi.ClientRuntime;

/**
 * A copy of the keys below a prefix. Unlike a {@code PrefixCache}, it can confirm that it is current, and it
 * distinguishes a key that was deleted from one that is only missing. Thread-safe.
 */
final class SubscribedKeys {
    private static final int PAGE_KEYS = 100;

    private final Client client;
    private final String prefix;
    private final Problems problems;
    private final Runnable onChange;
    private final Executor reader;

    /** This object's monitor guards all state. */
    private SortedMap<Bytes, KvEntry> entries = new TreeMap<>();

    /** The missing keys whose deletion the watch has reported, with its revision. */
    private final Map<String, Long> deleted = new HashMap<>();

    private Watch.@Nullable Watching watching;
    private long revision;
    private long requested;
    private long started;
    private long confirmed;
    private boolean reachable;
    private boolean closed;

    /**
     * The keys at one revision.
     *
     * @param deleted the keys that were seen to be deleted
     * @param read the number of the last successful read; 0 if the keys are unknown
     * @param reachable whether the last read was successful
     */
    record State(List<KvEntry> entries, Map<String, Long> deleted, long read, boolean reachable) {}

    SubscribedKeys(Client client, String prefix, Problems problems, Runnable onChange) {
        this.client = client;
        this.prefix = prefix;
        this.problems = problems;
        this.onChange = onChange;
        this.reader = new SerialExecutor(ClientRuntime.of(client).scheduler().listeners());
    }

    synchronized State state() {
        return new State(List.copyOf(entries.values()), Map.copyOf(deleted), confirmed, reachable);
    }

    synchronized boolean isFollowing() {
        return reachable && watching != null;
    }

    /** Forgets a deletion that no configuration depends on. */
    synchronized void forget(String key, long deletion) {
        deleted.remove(key, deletion);
    }

    /** Returns the number of a linearizable read that starts after this call. Does not block. */
    synchronized long refresh() {
        if (requested == started && !closed) {
            requested++;
            reader.execute(this::read);
        }
        return requested;
    }

    private void read() {
        long before;
        synchronized (this) {
            started = requested;
            before = revision;
        }
        var slow = problems.ifSlow(prefix, "the cluster does not respond; the last configurations stay");
        try {
            var request = Get.prefix(prefix).limit(PAGE_KEYS);
            var found = new TreeMap<Bytes, KvEntry>();
            long at = 0;
            while (request != null) {
                var page = client.sync().get(request);
                at = at == 0 ? page.revision() : at;
                page.entries().forEach(entry -> found.put(entry.key(), entry));
                request = request.nextPage(page).orElse(null);
            }
            replace(found, at, at < before);
            problems.set(this, Map.of());
        } catch (KvorumException e) {
            synchronized (this) {
                reachable = false;
            }
            problems.set(this, Map.of(prefix, "cannot read the keys; the last configurations stay: " + e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            slow.cancel();
        }
        onChange.run();
    }

    private synchronized void replace(SortedMap<Bytes, KvEntry> found, long at, boolean restored) {
        if (restored) {
            stopWatching();
        }
        if (restored || at >= revision) {
            entries = found;
            revision = at;
            found.values().forEach(entry -> deleted.remove(entry.keyText()));
        }
        confirmed = started;
        reachable = true;
        if (watching == null && !closed) {
            watching = new Changes().own;
        }
    }

    /** One watch. It is ignored once it is replaced. */
    private final class Changes implements WatchListener {
        private final Watch.Watching own =
                client.watch().watch(WatchRequest.prefix(prefix).from(revision + 1), this);

        @Override
        public void changed(long at, List<KeyEvent> events) {
            synchronized (SubscribedKeys.this) {
                if (!own.equals(watching)) {
                    return;
                }
                for (var event : events) {
                    var entry = event.entry();
                    // A read may have overtaken the watch.
                    if (at > revision) {
                        entries.compute(entry.key(), (key, old) -> event.isDelete() ? null : entry);
                    }
                    if (event.isDelete() && !entries.containsKey(entry.key())) {
                        deleted.put(entry.keyText(), at);
                    } else {
                        deleted.remove(entry.keyText());
                    }
                }
                revision = Math.max(revision, at);
            }
            onChange.run();
        }

        @Override
        public void ended(KvorumException reason) {
            synchronized (SubscribedKeys.this) {
                if (own.equals(watching)) {
                    watching = null;
                }
            }
        }
    }

    /**
     * Returns whether the history shows that a key with this create revision has existed, and no longer does. In an
     * empty, restored or wrong cluster it does not, nor after the deletion was compacted. Blocks.
     */
    boolean historyShowsDeletion(String key, long created) throws InterruptedException {
        var request = Get.key(key).keysOnly();
        var now = client.sync().get(request);
        // A binary search for the oldest revision that is not compacted.
        long low = created;
        long high = now.first().isPresent() ? 0 : now.revision();
        for (long at = low; low <= high; at = low + (high - low) / 2) {
            try {
                if (client.sync()
                        .get(request.at(at))
                        .first()
                        .filter(old -> old.createRevision() == created)
                        .isPresent()) {
                    return true;
                }
                high = at - 1;
            } catch (KvorumException e) {
                if (e.code() != ErrorCode.COMPACTED) {
                    throw e;
                }
                low = at + 1;
            }
        }
        return false;
    }

    private synchronized void stopWatching() {
        if (watching != null) {
            watching.close();
            watching = null;
        }
    }

    synchronized void close() {
        closed = true;
        stopWatching();
    }
}
