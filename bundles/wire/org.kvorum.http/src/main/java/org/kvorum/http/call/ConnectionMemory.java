// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.ConnectionUsage;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.env.MemoryBudget.Pool;
import org.kvorum.concurrent.Ticker;

/**
 * The memory of connections: their requests until they are answered, whatever those have become. Thread-safe.
 *
 * <p>A connection is untrusted until one of its calls shows credentials, or needs none. The limits keep memory free for
 * connections that need little, and for trusted ones:
 *
 * <pre>
 *   0        1/4         1/2                  7/8      1
 *   |---------|-----------|--------------------|-------|
 *   untrusted  small ones; trusted              small connections and claims
 *              then the oldest is closed
 * </pre>
 *
 * <p>Responses are counted apart, so that those which clients do not read never cause a refusal. One {@link OutputPool}
 * has the bytes that wait to be sent. Another has the results of long responses, whose values wait in the store: they
 * end only when their pieces are sent, so they must not take the memory for those.
 */
public final class ConnectionMemory {
    /** The objects of a call, approximately. */
    public static final int CALL_BYTES = 1024;

    /** The objects of a message that waits, or of a buffer in a channel, approximately. */
    public static final int MESSAGE_BYTES = 160;

    private static final AttributeKey<Account> ACCOUNT = AttributeKey.valueOf("kvorum.memory");

    /** The objects of an idle connection, approximately. */
    private static final int CONNECTION_BYTES = 4 * 1024;

    /** A connection with a watch and a lease. */
    private static final int IDLE_BYTES = 2 * CONNECTION_BYTES;

    /** A connection that uses no more than this is small. */
    private static final int SMALL_BYTES = 32 * 1024;

    /**
     * Connections take more than they need, within these bounds, so that most requests do not touch the shared counter.
     */
    private static final int SPARE_BYTES_MIN = 2 * 1024;

    private static final int SPARE_BYTES_MAX = 64 * 1024;

    /** After this time, a server has given up every request that does not wait by design. */
    private static final int ABANDONED_SECONDS = 30;

    private final ServerErrors errors;
    private final Ticker ticker;
    private final ToLongFunction<Channel> millisSinceSent;
    private final Pool all;

    /** The part of {@link #all} that untrusted connections use. */
    private final Pool untrustedPool;

    private final OutputPool outputPool;
    private final OutputPool resultPool;

    /** The untrusted connections, the oldest first. Guards itself. */
    private final Set<Channel> untrustedConnections = new LinkedHashSet<>();

    /** Creates the memory in a pool, which only this server uses. */
    public ConnectionMemory(Pool all, ServerErrors errors, Ticker ticker) {
        this(all, all.bytesMax(), errors, ticker, connection -> Long.MAX_VALUE);
    }

    /**
     * Creates the memory in a pool, which others may use too.
     *
     * @param partBytes this server's part of the pool, from which the limits for its responses are derived
     * @param millisSinceSent see {@link org.kvorum.sockets.Sockets#millisSinceSent}
     */
    public ConnectionMemory(
            Pool all, long partBytes, ServerErrors errors, Ticker ticker, ToLongFunction<Channel> millisSinceSent) {
        this.millisSinceSent = millisSinceSent;
        this.ticker = ticker;
        this.all = all;
        this.untrustedPool = new Pool(all.bytesMax());
        // By default, Netty's direct memory is 1.5 times the pool, and the peers need some of it.
        this.outputPool = new OutputPool(partBytes / 2, all.bytesMax() / 3 * 4);
        this.resultPool = new OutputPool(partBytes / 2, all.bytesMax());
        this.errors = errors;
    }

    /** Returns the account of a trusted client that has no connection. */
    public Account account() {
        return new Account(null);
    }

    /**
     * Returns the account of a connection. The first call counts the connection until it is closed, or closes it if
     * there is no memory. Event loop only.
     */
    public Account account(Channel connection) {
        var existing = accountOf(connection);
        if (existing != null) {
            return existing;
        }
        var account = new Account(connection);
        connection.attr(ACCOUNT).set(account);
        boolean admitted = account.use(CONNECTION_BYTES);
        synchronized (untrustedConnections) {
            untrustedConnections.add(connection);
        }
        connection.closeFuture().addListener(closed -> account.closeAfterLastTask());
        ChannelBacklog.install(connection, account.output);
        if (!admitted) {
            var _ = connection.close();
        }
        return account;
    }

    /** Returns the account of a connection; {@code null} if it is not counted. */
    public static @Nullable Account accountOf(Channel connection) {
        return connection.attr(ACCOUNT).get();
    }

    /** Returns what responses hold. */
    public long responseBytes() {
        return outputPool.used() + resultPool.used();
    }

    private boolean take(long bytes, boolean untrusted, boolean small, long limit) {
        long max = all.bytesMax();
        if (untrusted && !untrustedPool.take(bytes, small ? max / 2 : max / 4)) {
            if (!small) {
                return false;
            }
            // Every connection is untrusted at first, so old ones must not keep new ones out.
            for (long freed = 0; freed < bytes; freed += CONNECTION_BYTES) {
                closeOldestUntrusted();
            }
            if (!untrustedPool.take(bytes, max / 8 * 5)) {
                return false;
            }
        }
        boolean taken = all.take(bytes, limit);
        if (!taken && untrusted) {
            untrustedPool.release(bytes);
        }
        return taken;
    }

    private long largeLimit() {
        return all.bytesMax() / 8 * 7;
    }

    private boolean isShort(boolean untrusted) {
        return all.used() > largeLimit() || (untrusted && untrustedPool.used() > all.bytesMax() / 4);
    }

    private void release(long bytes, boolean untrusted) {
        all.release(bytes);
        if (untrusted) {
            untrustedPool.release(bytes);
        }
    }

    private void closeOldestUntrusted() {
        Channel oldest;
        synchronized (untrustedConnections) {
            if (untrustedConnections.isEmpty()) {
                return;
            }
            oldest = untrustedConnections.iterator().next();
            untrustedConnections.remove(oldest);
        }
        // Not immediately, because it may be the connection that is being read.
        oldest.eventLoop().execute(() -> {
            var _ = oldest.close();
        });
    }

    /** Counts the memory that one connection uses. Thread-safe. */
    public final class Account {
        private final @Nullable Channel connection;
        private final ReadProgress client;
        private final ConnectionUsage usage = new ConnectionUsage();
        private final OutputPool.Account output;
        private final OutputPool.Account results;
        private volatile boolean trusted;

        /** Whether {@link #taken} is counted as untrusted. */
        private boolean untrusted;

        /**
         * Whether the client has left calls that are still counted, when memory was short. It gets no more until that
         * has passed.
         */
        private volatile boolean overdrawn;

        private long used;
        private long taken;
        private boolean closed;

        private Account(@Nullable Channel connection) {
            this.connection = connection;
            this.trusted = connection == null;
            this.untrusted = connection != null;
            this.client = new ReadProgress(connection, ticker, millisSinceSent);
            this.output = outputPool.open(client, trusted, true);
            this.results = resultPool.open(client, true, false);
        }

        /** Returns the counts of the connection's calls. */
        public ConnectionUsage usage() {
            return usage;
        }

        /** Returns the memory for the bytes that wait to be sent. */
        public OutputPool.Account output() {
            return output;
        }

        /** Returns the memory for the results of long responses. */
        public OutputPool.Account results() {
            return results;
        }

        /** Runs a task on the event loop, after the earlier ones; never if there is none. */
        public void later(long millis, Runnable task) {
            client.later(millis, task);
        }

        /** Returns the event loop of the connection; {@code null} if there is no connection. */
        public @Nullable Executor loop() {
            return connection == null ? null : connection.eventLoop();
        }

        /** Returns the error for a request for which there is not enough memory. */
        public RpcException refusal() {
            return errors.noMemory();
        }

        /** Returns the error for a long response for which there is not enough memory. */
        public RpcException largeResponseRefusal() {
            return errors.noMemoryForLargeResponses();
        }

        /** Returns whether the client has shown credentials, or needs none. */
        public boolean isTrusted() {
            return trusted;
        }

        /** Records that the client has shown credentials, or needs none. */
        public void trust() {
            if (!trusted) {
                trusted = true;
                output.trust();
                forget();
            }
        }

        private void forget() {
            synchronized (untrustedConnections) {
                untrustedConnections.remove(connection);
            }
        }

        /**
         * Adds the change to what the connection uses. Returns {@code false}, and adds nothing, if there is not enough
         * memory.
         */
        public synchronized boolean use(long change) {
            if (closed) {
                return true;
            }
            if (untrusted && trusted) {
                untrusted = false;
                untrustedPool.release(taken);
            }
            if (change > 0) {
                overdrawn = overdrawn && isShort(untrusted);
                // The responses that cannot wait, such as those of writes, count like the requests of their client.
                if (overdrawn || output.held() > largeLimit()) {
                    return false;
                }
            }
            long next = used + change;
            long spare = next <= 2 * SPARE_BYTES_MIN || all.used() > all.bytesMax() / 2
                    ? SPARE_BYTES_MIN
                    : Math.min(next / 2, SPARE_BYTES_MAX);
            if (next > taken) {
                boolean small = next <= SMALL_BYTES;
                long limit = small ? all.bytesMax() : largeLimit();
                // Requests pile up behind responses that wait, and must leave memory for those of prompt clients.
                if (next > IDLE_BYTES && output.isBehind()) {
                    limit = all.bytesMax() / 16 * 13;
                }
                if (!take(next + spare - taken, untrusted, small, limit)) {
                    return false;
                }
                taken = next + spare;
            } else if (taken - next > 2 * (spare + SPARE_BYTES_MIN)) {
                release(taken - next - spare, untrusted);
                taken = next + spare;
            }
            used = next;
            return true;
        }

        /**
         * Like {@link #use}, for the buffer of an incomplete frame. A refusal ends the connection, so a trusted one
         * gets a small buffer even while its large requests are refused.
         */
        public synchronized boolean useForFrame(long before, long after) {
            long change = after - before;
            if (use(change)) {
                return true;
            }
            long missing = Math.max(0, used + change - taken);
            if (untrusted || after > 2 * SMALL_BYTES || !take(missing, false, true, all.bytesMax())) {
                return false;
            }
            taken += missing;
            used += change;
            return true;
        }

        /**
         * Returns a counter for memory that other threads release, or that stays in use after the connection is closed.
         */
        public Claim claim() {
            return new Claim(this);
        }

        /** The output of a closed connection is dropped at once, but its calls only by a task that is queued next. */
        private void closeAfterLastTask() {
            output.close();
            results.close();
            client.soon(() -> client.soon(this::close));
        }

        /** Returns everything but the claims, at the end of the connection. */
        public void close() {
            synchronized (this) {
                if (closed) {
                    return;
                }
                closed = true;
                release(taken, untrusted);
            }
            forget();
            output.close();
            results.close();
        }
    }

    /** Counts the memory of one call beyond its messages. Thread-safe. */
    public final class Claim {
        private final Account account;
        private final boolean untrusted;
        private @Nullable CompletableFuture<Boolean> abandoned;
        private long held;
        private boolean closed;

        private Claim(Account account) {
            this.account = account;
            this.untrusted = !account.trusted;
        }

        /**
         * Adds the change. Returns {@code false}, and adds nothing, if there is not enough memory. Counts nothing after
         * {@link #close}.
         */
        public synchronized boolean hold(long change) {
            if (closed) {
                return true;
            }
            // A burst of large requests must not refuse a watcher, whose client would take that as final.
            long limit = held + change <= SMALL_BYTES ? all.bytesMax() / 16 * 15 : largeLimit();
            if (change <= 0) {
                release(-change, untrusted);
            } else if (!take(change, untrusted, false, limit)) {
                return false;
            }
            held += change;
            return true;
        }

        /**
         * Records that the client has left while the server still works for it. The claim lasts until it is closed, at
         * most half a minute.
         *
         * @param bytes more memory that is in use already, so that it cannot be rejected
         */
        public synchronized void abandon(long bytes) {
            if (!closed && abandoned == null) {
                all.take(bytes, Long.MAX_VALUE);
                untrustedPool.take(untrusted ? bytes : 0, Long.MAX_VALUE);
                held += bytes;
                account.overdrawn = isShort(untrusted);
                var timeout = new CompletableFuture<Boolean>();
                var _ = timeout.completeOnTimeout(true, ABANDONED_SECONDS, TimeUnit.SECONDS)
                        .thenRun(this::close);
                abandoned = timeout;
            }
        }

        /** Releases everything. */
        public synchronized void close() {
            if (!closed) {
                closed = true;
                release(held, untrusted);
                if (abandoned != null) {
                    abandoned.complete(true);
                }
            }
        }
    }
}
