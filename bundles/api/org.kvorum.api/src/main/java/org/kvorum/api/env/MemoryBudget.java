// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.env;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Divides the heap of a process into {@linkplain Share shares}, which all its members use together. Everything that
 * grows with the data or with the requests of clients takes its limit from here. Thread-safe; never blocks.
 */
public final class MemoryBudget {
    private static final long MIB = 1L << 20;
    private static final long BYTES_PER_PROCESSOR = 32 * MIB;

    /** The shares. Each is a fraction of {@link #baseBytes}, up to a size from which more would not help. */
    public enum Share {
        /** Connections, their requests until they are answered, their watchers, and responses that are not read yet. */
        CONNECTIONS(6, 2048 * MIB),
        /** Responses that are read from the store while they are sent. */
        LARGE_RESPONSES(32, 256 * MIB),
        /** Log entries that are proposed and not applied yet. */
        PROPOSALS(16, 256 * MIB),
        /** Log entries that a follower has received and not written to its disk yet. */
        REPLICATION(32, 128 * MIB),
        /** Applied log entries since the last snapshot. */
        LOG(16, 64 * MIB),
        /** The cache of the storage engine. */
        ENGINE_CACHE(16, 128 * MIB),
        /** The cache of pairs that were read or written last. */
        RECORD_CACHE(64, 40 * MIB),
        /** The latest changes, on their way to watchers. */
        WATCH_EVENTS(64, 24 * MIB),
        /** Older changes that are read for watchers that catch up. */
        WATCH_HISTORY(64, 16 * MIB),
        /**
         * Never allocated: for the server's own objects, for short-lived copies, and for the garbage collector. A small
         * heap needs a larger part.
         */
        RESERVE(12, Long.MAX_VALUE),
        /**
         * Keys, their revisions, leases, users and roles, and the records of a storage engine in memory. It gets the
         * rest of the heap.
         */
        DATA(1, Long.MAX_VALUE);

        private final int divisor;
        private final long bytesMax;

        Share(int divisor, long bytesMax) {
            this.divisor = divisor;
            this.bytesMax = bytesMax;
        }
    }

    private final long heapBytes;
    private final Map<Share, Pool> pools = new EnumMap<>(Share.class);
    private final List<Tenant> tenants = new CopyOnWriteArrayList<>();

    /** Divides a heap of this size. */
    public MemoryBudget(long heapBytes) {
        this.heapBytes = heapBytes;
        long rest = heapBytes;
        for (var share : Share.values()) {
            long bytes = Math.min(rest, Math.min(share.bytesMax, baseBytes() / share.divisor));
            if (share == Share.RESERVE) {
                bytes = Math.max(heapBytes / share.divisor, Math.min(heapBytes / 3, 48 * MIB));
            } else if (share == Share.DATA) {
                bytes = rest;
            }
            pools.put(share, new Pool(bytes));
            rest -= bytes;
        }
    }

    /** Returns the size of the heap. */
    public long heapBytes() {
        return heapBytes;
    }

    /** Returns three quarters of the heap, but all of it up to 256 MiB. The rest is only for data and the reserve. */
    public long baseBytes() {
        return Math.max(Math.min(heapBytes, 256 * MIB), heapBytes / 4 * 3);
    }

    /** Returns the advice for an operator whose data has this size. The container is as the launcher divides it. */
    public static String advice(long dataBytes) {
        long heap = 128;
        while (new MemoryBudget(heap * MIB).bytes(Share.DATA) < dataBytes + dataBytes / 8) {
            heap += 64;
        }
        return "give the member at least " + Math.max(heap / 2 * 3, heap + 192)
                + " MiB of memory, or set KVORUM_JAVA_OPTS=-Xmx" + heap + "m";
    }

    /** Returns the size of a share. */
    public long bytes(Share share) {
        return pool(share).bytesMax();
    }

    /** Returns the counter of a share, for memory that is taken and released request by request. */
    public Pool pool(Share share) {
        return Objects.requireNonNull(pools.get(share));
    }

    /** Returns an equal part of a share for each member that runs now, for a cache or a queue of one of them. */
    public long part(Share share) {
        return bytes(share) / Math.max(1, tenants.size());
    }

    /**
     * Returns how much memory outside of the heap the storage engine of each member may use: a quarter of
     * {@link #baseBytes} for all of them, and at most 2 GiB.
     */
    public long nativePart() {
        return Math.min(baseBytes() / 4, 2048 * MIB) / Math.max(1, tenants.size());
    }

    /** Returns the size of the largest response for a receiver in this process, which gets it in one piece. */
    public long wholeResponseBytes() {
        return bytes(Share.CONNECTIONS) / 2;
    }

    /**
     * Returns for how many of the available processors threads may be started. Each has a stack and buffers outside of
     * the heap, and the memory for those grows with the heap.
     */
    public int usableProcessors(int available) {
        return (int) Math.min(available, Math.max(2, heapBytes / BYTES_PER_PROCESSOR));
    }

    /** Counts one more member, until the result is closed. */
    public Tenant join() {
        var tenant = new Tenant();
        tenants.add(tenant);
        return tenant;
    }

    /** Returns how much of {@link Share#DATA} all members use. */
    public long dataBytes() {
        long sum = 0;
        for (var tenant : tenants) {
            sum += tenant.data.getAsLong();
        }
        return sum;
    }

    /** A member that uses the budget. */
    public final class Tenant implements AutoCloseable {
        private volatile LongSupplier data = () -> 0;

        private Tenant() {}

        /** Sets the function that returns the heap use of the member's data. It must be thread-safe and fast. */
        public void measureData(LongSupplier bytes) {
            data = bytes;
        }

        /** Stops counting the member. Idempotent. */
        @Override
        public void close() {
            tenants.remove(this);
        }
    }

    /** Counts the use of one share. */
    public static final class Pool {
        private final long bytesMax;
        private final AtomicLong used = new AtomicLong();

        /** Creates an unused pool of this size. */
        public Pool(long bytesMax) {
            this.bytesMax = bytesMax;
        }

        /** Returns the size. */
        public long bytesMax() {
            return bytesMax;
        }

        /** Returns how much is taken. */
        public long used() {
            return used.get();
        }

        /**
         * Takes memory. Returns {@code false}, and takes nothing, if more than the limit would be in use then.
         *
         * @param limit usually {@link #bytesMax()}; less to keep memory for more important users
         */
        public boolean take(long bytes, long limit) {
            if (used.addAndGet(bytes) <= limit) {
                return true;
            }
            used.addAndGet(-bytes);
            return false;
        }

        /** Returns memory that was taken. */
        public void release(long bytes) {
            used.addAndGet(-bytes);
        }
    }
}
