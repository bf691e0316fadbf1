// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.call;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.MemoryBudget.Pool;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.rpc.RpcException;

/**
 * The memory of connections: their requests until they are answered, whatever those have become, and answers that
 * clients do not read. Thread-safe.
 *
 * <p>A connection is a stranger's until one of its calls shows credentials, or needs none. The limits keep room for
 * those who need little, and for known clients:
 *
 * <pre>
 *   0        1/4         1/2                  7/8      1
 *   |---------|-----------|--------------------|-------|
 *   strangers  small ones; known clients        small connections, and answers
 *              then the oldest is closed
 * </pre>
 */
public final class ClientMemory {
    /** The description of the error when the memory is used up. */
    public static final String USED_UP =
            "etcdserver: too many requests are unfinished, or too many answers unread: try again later";

    private static final AttributeKey<Part> PART = AttributeKey.valueOf("kvorum.memory");

    /** The objects of an idle connection, approximately. */
    private static final int CONNECTION_BYTES = 4 * 1024;

    /** A connection that uses no more than this is small. */
    private static final int SMALL_BYTES = 32 * 1024;

    /**
     * Connections take more than they need, within these bounds, so that most requests do not touch the shared counter.
     */
    private static final int SPARE_BYTES_MIN = 2 * 1024;

    private static final int SPARE_BYTES_MAX = 64 * 1024;

    /** After this time, the member has given up every request that is not waiting for a lock. */
    private static final int ABANDONED_SECONDS = 30;

    private final Pool all;

    /** The part of {@link #all} that strangers use. */
    private final Pool strangers;

    /** The connections of strangers, the oldest first. Guards itself. */
    private final Set<Channel> unknown = new LinkedHashSet<>();

    /** Creates the memory with a pool of its own. */
    public ClientMemory(long bytes) {
        this(new Pool(bytes));
    }

    /** Creates the memory in a pool that others use too. */
    public ClientMemory(Pool all) {
        this.all = all;
        this.strangers = new Pool(all.bytesMax());
    }

    /** Returns the error when the memory is used up. */
    public static RpcException usedUp() {
        return new RpcException(StatusCode.RESOURCE_EXHAUSTED, USED_UP);
    }

    /** Returns the part of a known client that has no connection. */
    public Part part() {
        return new Part(null);
    }

    /**
     * Returns the part of a connection. The first call counts the connection until it is closed, or closes it if there
     * is no memory. Event loop only.
     */
    public Part part(Channel connection) {
        var known = partOf(connection);
        if (known != null) {
            return known;
        }
        var part = new Part(connection);
        connection.attr(PART).set(part);
        boolean admitted = part.use(CONNECTION_BYTES);
        synchronized (unknown) {
            unknown.add(connection);
        }
        connection.closeFuture().addListener(closed -> part.close());
        if (!admitted) {
            var unused = connection.close();
        }
        return part;
    }

    /** Returns the part of a connection; {@code null} if it is not counted. */
    public static @Nullable Part partOf(Channel connection) {
        return connection.attr(PART).get();
    }

    private boolean take(long bytes, boolean stranger, boolean small, long limit) {
        long max = all.bytesMax();
        if (stranger && !strangers.take(bytes, small ? max / 2 : max / 4)) {
            if (!small) {
                return false;
            }
            // Every client begins as a stranger, so old strangers must not keep new ones out.
            for (long freed = 0; freed < bytes; freed += CONNECTION_BYTES) {
                closeOldestStranger();
            }
            if (!strangers.take(bytes, max / 8 * 5)) {
                return false;
            }
        }
        boolean taken = all.take(bytes, limit);
        if (!taken && stranger) {
            strangers.release(bytes);
        }
        return taken;
    }

    private long largeLimit() {
        return all.bytesMax() / 8 * 7;
    }

    private boolean isShort(boolean stranger) {
        return all.used() > largeLimit() || (stranger && strangers.used() > all.bytesMax() / 4);
    }

    private void release(long bytes, boolean stranger) {
        all.release(bytes);
        if (stranger) {
            strangers.release(bytes);
        }
    }

    private void closeOldestStranger() {
        Channel oldest;
        synchronized (unknown) {
            if (unknown.isEmpty()) {
                return;
            }
            oldest = unknown.iterator().next();
            unknown.remove(oldest);
        }
        // Not at once, because it may be the connection that is being read.
        oldest.eventLoop().execute(() -> {
            var unused = oldest.close();
        });
    }

    /**
     * Counts the memory that one connection uses. Only its event loop may call the methods that are not marked as
     * thread-safe.
     */
    public final class Part {
        private final @Nullable Channel connection;
        private volatile boolean known;

        /** Whether {@link #taken} is counted for strangers. */
        private boolean stranger;

        /**
         * Whether answers have taken memory beyond the limit for requests, whose spare part is not for new requests
         * either.
         */
        private boolean beyond;

        /**
         * Whether the client has left calls that are still counted, when memory was short. It gets no more until that
         * has passed.
         */
        private volatile boolean overdrawn;

        private long used;
        private long taken;
        private boolean closed;

        private Part(@Nullable Channel connection) {
            this.connection = connection;
            this.known = connection == null;
            this.stranger = connection != null;
        }

        /** Returns whether the client is no stranger. Thread-safe. */
        public boolean isKnown() {
            return known;
        }

        /** Notes that the client has shown credentials, or needs none. Thread-safe. */
        public void trust() {
            if (!known) {
                known = true;
                forget();
            }
        }

        private void forget() {
            synchronized (unknown) {
                unknown.remove(connection);
            }
        }

        /**
         * Adds the change to what the connection uses. Returns {@code false}, and adds nothing, if there is not enough
         * memory.
         */
        public boolean use(long change) {
            return use(change, false);
        }

        /** Like {@link #use}, for answers. They may use more than requests, because the work for them is done. */
        public boolean useForAnswers(long change) {
            return use(change, true);
        }

        private boolean use(long change, boolean answers) {
            if (closed) {
                return true;
            }
            if (stranger && known) {
                stranger = false;
                strangers.release(taken);
            }
            if (overdrawn && !answers && change > 0) {
                overdrawn = isShort(stranger);
                if (overdrawn) {
                    return false;
                }
            }
            long next = used + change;
            if (beyond && !answers && change > 0 && next > SMALL_BYTES) {
                beyond = all.used() > largeLimit();
                if (beyond) {
                    return false;
                }
            }
            long spare = Math.max(SPARE_BYTES_MIN, Math.min(SPARE_BYTES_MAX, next / 2));
            if (next > taken) {
                boolean small = next <= SMALL_BYTES;
                if (!take(next + spare - taken, stranger, small, small || answers ? all.bytesMax() : largeLimit())) {
                    return false;
                }
                beyond |= answers && all.used() > largeLimit();
                taken = next + spare;
            } else if (taken - next > 2 * (spare + SPARE_BYTES_MIN)) {
                release(taken - next - spare, stranger);
                taken = next + spare;
            }
            used = next;
            return true;
        }

        /**
         * Returns a counter for memory that other threads release, or that stays in use after the connection is closed.
         * Thread-safe.
         */
        public Claim claim() {
            return new Claim(this);
        }

        /** Returns everything but the claims, at the end of the connection. */
        public void close() {
            if (!closed) {
                closed = true;
                release(taken, stranger);
                forget();
            }
        }
    }

    /** Counts the memory of one call beyond its messages. Thread-safe. */
    public final class Claim {
        private final Part part;
        private final boolean stranger;
        private @Nullable CompletableFuture<Boolean> abandoned;
        private long held;
        private boolean closed;

        private Claim(Part part) {
            this.part = part;
            this.stranger = !part.known;
        }

        /**
         * Adds the change. Returns {@code false}, and adds nothing, if there is not enough memory. Counts nothing after
         * {@link #close}.
         */
        public synchronized boolean hold(long change) {
            if (closed) {
                return true;
            }
            if (change <= 0) {
                release(-change, stranger);
            } else if (!take(change, stranger, false, largeLimit())) {
                return false;
            }
            held += change;
            return true;
        }

        /**
         * Notes that the client has left while the member still works for it. The claim lasts until it is closed, at
         * most half a minute.
         *
         * @param bytes more memory that is in use already, so that it cannot be refused
         */
        public synchronized void abandon(long bytes) {
            if (!closed && abandoned == null) {
                all.take(bytes, Long.MAX_VALUE);
                strangers.take(stranger ? bytes : 0, Long.MAX_VALUE);
                held += bytes;
                part.overdrawn = isShort(stranger);
                var timeout = new CompletableFuture<Boolean>();
                var unused = timeout.completeOnTimeout(true, ABANDONED_SECONDS, TimeUnit.SECONDS)
                        .thenRun(this::close);
                abandoned = timeout;
            }
        }

        /** Releases everything. */
        public synchronized void close() {
            if (!closed) {
                closed = true;
                release(held, stranger);
                if (abandoned != null) {
                    abandoned.complete(true);
                }
            }
        }
    }
}
