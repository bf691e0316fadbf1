// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.lease.LessorOptions;
import org.kvorum.api.storage.Backend;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.LeaseCheckpoint;
import org.kvorum.concurrent.Ticker;
import org.kvorum.spi.storage.Bucket;

/**
 * The leases of a member, protected by one lock. It is held only briefly, except by {@link #promote} and
 * {@link #leases}, which visit all leases.
 *
 * <p>The heap is used on the primary only. There, all other operations visit only the leases that they return.
 *
 * <p>The primary, the checkpoints and the spreading of expiry times follow etcd's lessor.
 */
final class HeapLessor implements Lessor {
    private static final long TTL_SECONDS_MAX = 9_000_000_000L;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The heap size of a lease, its id, and its entries in the map and in the expiry heap. */
    private static final int LEASE_BYTES = 160;

    /**
     * The heap size of an attachment, its view of the key, and its map entry. The key's bytes belong to the index. It
     * is freed when the key is deleted, so it uses the memory that the index has charged for the tombstone.
     */
    private static final int ATTACHMENT_BYTES = 104 - KvStore.TOMBSTONE_BYTES;

    /** The remaining time of a lease that does not expire: the longest possible duration. */
    private static final long FOREVER_SECONDS = Long.MAX_VALUE / SECOND_NANOS;

    /**
     * From this number of leases on, expiry times are spread when leadership changes, so that not all expired leases
     * are revoked at the same time.
     */
    private static final int SPREAD_FROM_LEASES = 1000;

    private static final int EXPIRIES_PER_SECOND_MAX = 750;

    /**
     * The low bits of a sort key, for the lease's index; the seconds, at most {@link #TTL_SECONDS_MAX}, take the 34
     * bits above.
     */
    private static final int PLACE_BITS = 29;

    private final Backend backend;
    private final LessorOptions options;
    private final Ticker ticker;
    private final LeaseSeries series;

    private final Map<Long, Lease> leases = new HashMap<>();
    private final Map<Bytes, Attachment> attachments = new HashMap<>();
    private final ExpiryHeap expiries = new ExpiryHeap();

    /** Exists only on a primary that takes checkpoints. */
    private @Nullable CheckpointTimers timers;

    private boolean primary;

    private HeapLessor(Backend backend, LessorOptions options, Ticker ticker, LeaseSeries series) {
        this.series = series;
        this.backend = backend;
        this.options = options;
        this.ticker = ticker;
    }

    static HeapLessor open(Backend backend, LessorOptions options, Ticker ticker, LeaseSeries series) {
        var lessor = new HeapLessor(backend, options, ticker, series);
        lessor.load();
        return lessor;
    }

    @Override
    public synchronized void restore() {
        demote();
        leases.clear();
        attachments.clear();
        load();
    }

    private synchronized void load() {
        try (var view = backend.view();
                var cursor = view.cursor(Bucket.LEASE, Bytes.EMPTY, Bytes.EMPTY)) {
            while (cursor.next()) {
                var found = LeaseRecord.decode(cursor.value());
                long ttlSeconds = Math.max(found.ttlSeconds(), options.minTtlSeconds());
                leases.put(found.id(), new Lease(found.id(), ttlSeconds, found.remainingSeconds()));
            }
        }
    }

    @Override
    public Grant grant(long id, long ttlSeconds) {
        if (id == 0) {
            return new Grant.Refused(ErrorCode.LEASE_NOT_FOUND);
        }
        if (ttlSeconds > TTL_SECONDS_MAX) {
            return new Grant.Refused(ErrorCode.LEASE_TTL_TOO_LARGE);
        }
        var lease = new Lease(id, Math.max(ttlSeconds, options.minTtlSeconds()), 0);
        synchronized (this) {
            if (leases.putIfAbsent(id, lease) != null) {
                return new Grant.Refused(ErrorCode.LEASE_EXISTS);
            }
            if (primary) {
                long now = ticker.nanos();
                lease.deadlineNanos = now + nanos(lease.ttlSeconds);
                lease.checkNanos = lease.deadlineNanos;
                expiries.add(lease);
                if (timers != null) {
                    timers.start(lease, lease.leftSeconds(), now);
                }
            }
        }
        persist(lease.toRecord());
        series.ttls().observe((double) lease.ttlSeconds);
        return new Grant.Granted(id, lease.ttlSeconds);
    }

    @Override
    public @Nullable List<Bytes> revoke(long id) {
        List<Bytes> keys;
        synchronized (this) {
            var lease = leases.remove(id);
            if (lease == null) {
                return null;
            }
            if (primary) {
                expiries.remove(lease);
            }
            if (timers != null) {
                timers.cancel(lease);
            }
            keys = lease.keys();
            keys.forEach(attachments::remove);
        }
        backend.delete(Bucket.LEASE, Bytes.bigEndian(id));
        return keys;
    }

    @Override
    public void checkpoint(List<LeaseCheckpoint> checkpointsToRecord) {
        var changed = new ArrayList<LeaseRecord>(checkpointsToRecord.size());
        synchronized (this) {
            long now = ticker.nanos();
            for (var checkpoint : checkpointsToRecord) {
                var lease = leases.get(checkpoint.id());
                if (lease != null) {
                    lease.checkpointSeconds = checkpoint.remainingTtlSeconds();
                    lease.checkpointProposed = false;
                    if (timers != null) {
                        timers.start(lease, lease.leftSeconds(), now);
                    }
                    changed.add(lease.toRecord());
                }
            }
        }
        changed.forEach(this::persist);
    }

    @Override
    public synchronized void promote(Duration extension) {
        primary = true;
        timers = options.checkpoints() ? new CheckpointTimers() : null;
        long now = ticker.nanos();
        long start = now + extension.toNanos();
        var sorted = sortedByTimeLeft();
        for (int i = 0; i < sorted.length; i++) {
            var lease = sorted[i];
            long deadline = start + nanos(lease.leftSeconds());
            if (sorted.length >= SPREAD_FROM_LEASES && i >= EXPIRIES_PER_SECOND_MAX) {
                // At least one second after the lease that is 750 places before: so at most that many expire in each
                // second.
                long earliest = sorted[i - EXPIRIES_PER_SECOND_MAX].deadlineNanos + SECOND_NANOS;
                deadline = earliest - deadline > 0 ? earliest : deadline;
            }
            lease.deadlineNanos = deadline;
            lease.checkNanos = deadline;
            if (timers != null) {
                timers.start(lease, lease.leftSeconds(), now);
            }
        }
        expiries.reset(sorted);
    }

    /** Sorts numbers instead of objects, which is much faster for a million leases. */
    private Lease[] sortedByTimeLeft() {
        var all = leases.values().toArray(Lease[]::new);
        assert all.length < 1 << PLACE_BITS : "too many leases to sort";
        var keys = new long[all.length];
        for (int i = 0; i < all.length; i++) {
            keys[i] = Math.min(all[i].leftSeconds(), TTL_SECONDS_MAX) << PLACE_BITS | i;
        }
        Arrays.sort(keys);
        var sorted = new Lease[all.length];
        for (int i = 0; i < keys.length; i++) {
            sorted[i] = all[(int) keys[i] & ((1 << PLACE_BITS) - 1)];
        }
        return sorted;
    }

    @Override
    public synchronized void demote() {
        primary = false;
        expiries.clear();
        timers = null;
    }

    @Override
    public synchronized boolean isPrimary() {
        return primary;
    }

    @Override
    public synchronized Renewal renew(long id) {
        if (!primary) {
            return new Renewal(Renewal.State.NOT_PRIMARY, 0, false);
        }
        var lease = leases.get(id);
        if (lease == null) {
            return new Renewal(Renewal.State.NOT_FOUND, 0, false);
        }
        long now = ticker.nanos();
        if (lease.deadlineNanos - now <= 0) {
            return new Renewal(Renewal.State.EXPIRED, 0, false);
        }
        long deadline = now + nanos(lease.ttlSeconds);
        if (deadline - lease.deadlineNanos < 0) {
            // After a change of leadership, the lease had more than its full time. Only then does a renewal shorten the
            // time, so the heap must be updated immediately.
            expiries.remove(lease);
            lease.checkNanos = deadline;
            lease.deadlineNanos = deadline;
            expiries.add(lease);
        }
        lease.deadlineNanos = deadline;
        series.renewals().increment();
        return new Renewal(
                Renewal.State.RENEWED,
                lease.ttlSeconds,
                options.checkpoints() && (lease.checkpointSeconds > 0 || lease.checkpointProposed));
    }

    @Override
    public synchronized Optional<LeaseInfo> lookup(long id, boolean withKeys) {
        var lease = leases.get(id);
        if (lease == null) {
            return Optional.empty();
        }
        long left = primary ? (lease.deadlineNanos - ticker.nanos()) / SECOND_NANOS : FOREVER_SECONDS;
        return Optional.of(new LeaseInfo(id, lease.ttlSeconds, left, withKeys ? lease.keys() : List.of()));
    }

    @Override
    public synchronized @Nullable Bytes firstKey(long id, Bytes from) {
        var lease = leases.get(id);
        return lease == null ? null : lease.firstKey(from);
    }

    @Override
    public List<Long> leases() {
        Expiry[] found;
        synchronized (this) {
            found = new Expiry[leases.size()];
            long now = ticker.nanos();
            int i = 0;
            for (var lease : leases.values()) {
                found[i++] = new Expiry(lease.id, primary ? lease.deadlineNanos - now : 0);
            }
        }
        Arrays.sort(found);
        return Arrays.stream(found).map(Expiry::id).toList();
    }

    @Override
    public synchronized List<Long> takeExpired(int max, Duration retryAfter) {
        var expired = new ArrayList<Long>();
        long now = ticker.nanos();
        while (expired.size() < max && expiries.size() > 0) {
            var first = expiries.get(0);
            if (first.checkNanos - now > 0) {
                break;
            }
            if (first.deadlineNanos - now > 0) {
                first.checkNanos = first.deadlineNanos;
            } else {
                expired.add(first.id);
                first.checkNanos = now + Math.max(1, retryAfter.toNanos());
            }
            expiries.firstMoved();
        }
        return expired;
    }

    @Override
    public synchronized List<LeaseCheckpoint> takeDueCheckpoints(int max) {
        return timers == null ? List.of() : timers.takeDue(max, ticker.nanos());
    }

    @Override
    public synchronized int size() {
        return leases.size();
    }

    @Override
    public synchronized long heapBytes() {
        return (long) LEASE_BYTES * leases.size() + (long) ATTACHMENT_BYTES * attachments.size();
    }

    @Override
    public synchronized long allocatedBytes() {
        return heapBytes() + (long) KvStore.TOMBSTONE_BYTES * attachments.size();
    }

    @Override
    public synchronized boolean exists(long lease) {
        return leases.containsKey(lease);
    }

    @Override
    public synchronized long leaseOf(Bytes key) {
        var attachment = attachments.get(key);
        return attachment == null ? 0 : attachment.lease.id;
    }

    @Override
    public synchronized void attach(Bytes key, long id) {
        var old = attachments.get(key);
        if (old != null && old.lease.id == id) {
            return;
        }
        if (old != null) {
            attachments.remove(key);
            old.lease.remove(old);
        }
        var lease = id == 0 ? null : leases.get(id);
        if (lease != null) {
            var attachment = new Attachment(old == null ? key.compact() : old.key, lease);
            attachments.put(attachment.key, attachment);
            lease.add(attachment);
        }
    }

    private void persist(LeaseRecord leaseRecord) {
        backend.put(Bucket.LEASE, leaseRecord.key(), leaseRecord.encode());
    }

    /** Limits the duration so that times can be compared by their difference without overflow. */
    private static long nanos(long seconds) {
        return TimeUnit.SECONDS.toNanos(Math.min(seconds, TTL_SECONDS_MAX));
    }

    private record Expiry(long id, long leftNanos) implements Comparable<Expiry> {
        @Override
        public int compareTo(Expiry other) {
            int byTime = Long.compare(leftNanos, other.leftNanos);
            return byTime != 0 ? byTime : Long.compare(id, other.id);
        }
    }
}
