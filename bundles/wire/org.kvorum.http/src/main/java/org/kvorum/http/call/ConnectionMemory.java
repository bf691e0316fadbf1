// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.env.MemoryBudget.Pool;
import org.kvorum.concurrent.Ticker;
import org.kvorum.sockets.AddressText;
import org.kvorum.sockets.UnexpectedErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory of connections: their requests until they are answered, whatever those have become, and responses that
 * clients do not read. Thread-safe.
 *
 * <p>A connection is untrusted until one of its calls shows credentials, or needs none. The limits keep memory free for
 * connections that need little, and for trusted ones:
 *
 * <pre>
 *   0        1/4         1/2                  7/8      1
 *   |---------|-----------|--------------------|-------|
 *   untrusted  small ones; trusted              small connections, and responses
 *              then the oldest is closed
 * </pre>
 *
 * <p>An unsent message is charged what it keeps alive, until it is dropped: {@linkplain Account#queue on its way} to
 * the event loop, {@linkplain Account#useForResponses in an HTTP/2 stream}, and {@linkplain ChannelBacklog in the
 * channel}. The bytes in channels are outside the heap, so trusted connections have a separate limit for them.
 *
 * <p>Streams wait before their responses exhaust the memory. Clients that do not read must not keep it from those that
 * do, so their connections are then closed.
 */
public final class ConnectionMemory {
    /** The objects of a call, approximately. */
    public static final int CALL_BYTES = 1024;

    /** The objects of a message that waits, or of a buffer in a channel, approximately. */
    public static final int MESSAGE_BYTES = 160;

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionMemory.class);
    private static final AttributeKey<Account> ACCOUNT = AttributeKey.valueOf("kvorum.memory");

    /** The objects of an idle connection, approximately. */
    private static final int CONNECTION_BYTES = 4 * 1024;

    /** A connection that uses no more than this is small. */
    private static final int SMALL_BYTES = 32 * 1024;

    /**
     * Connections take more than they need, within these bounds, so that most requests do not touch the shared counter.
     */
    private static final int SPARE_BYTES_MIN = 2 * 1024;

    private static final int SPARE_BYTES_MAX = 64 * 1024;

    /** After this time, a server has given up every request that does not wait by design. */
    private static final int ABANDONED_SECONDS = 30;

    /** A client that has read nothing for this long is stalled. */
    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int FEW_READERS = 8;

    private final ServerErrors errors;
    private final Ticker ticker;
    private final Pool all;

    /** The part of {@link #all} that untrusted connections use. */
    private final Pool untrustedPool;

    /** The bytes that wait in the channels of trusted connections. */
    private final Pool channels;

    /** The untrusted connections, the oldest first. Guards itself. */
    private final Set<Channel> untrustedConnections = new LinkedHashSet<>();

    /** The connections with unread responses, the least recently read first. Guards itself. */
    private final Set<Account> slowReaders = new LinkedHashSet<>();

    /** The part of {@link #all} for responses, plus {@link #channels}. */
    private final AtomicLong unreadBytes = new AtomicLong();

    /** The responses on their way to an event loop, which {@link #all} does not count yet. */
    private final AtomicLong queuedBytes = new AtomicLong();

    /** Creates the memory in a pool, which others may use too. */
    public ConnectionMemory(Pool all, ServerErrors errors, Ticker ticker) {
        this.ticker = ticker;
        this.all = all;
        this.untrustedPool = new Pool(all.bytesMax());
        // By default, Netty's direct memory is 1.5 times the pool, and the peers need some of it.
        this.channels = new Pool(all.bytesMax() / 4 * 5);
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
        connection.closeFuture().addListener(closed -> account.close());
        ChannelBacklog.install(connection, account);
        if (!admitted) {
            var _ = connection.close();
        }
        return account;
    }

    /** Returns the account of a connection; {@code null} if it is not counted. */
    public static @Nullable Account accountOf(Channel connection) {
        return connection.attr(ACCOUNT).get();
    }

    private boolean take(long bytes, boolean untrusted, boolean small, long limit, @Nullable Account responder) {
        long max = all.bytesMax();
        // Idle connections must not keep a client from reading a response that needs no credentials, such as metrics.
        long untrustedLimit = small ? max / 2 : responder == null ? max / 4 : max / 16 * 9;
        if (untrusted && !untrustedPool.take(bytes, untrustedLimit)) {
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
        // The evicted connections release their memory asynchronously, on their event loops.
        boolean taken = all.take(bytes, limit)
                || (evict(bytes, untrusted ? null : responder) && all.take(bytes, limit + max / 4));
        if (!taken && small && unreadBytes.get() > SMALL_BYTES) {
            // Unread responses can take all of the above before their clients count as stalled.
            taken = all.take(bytes, max + max / 4 + max / 16);
        }
        if (!taken && untrusted) {
            untrustedPool.release(bytes);
        }
        return taken;
    }

    private long largeLimit() {
        return channels.used() > channels.bytesMax() / 8 * 7 ? 0 : all.bytesMax() / 8 * 7;
    }

    /**
     * Closes all stalled connections, if that frees enough. Returns whether it has closed any.
     *
     * @param responder a connection that is closed itself without the memory, so those that have read less recently
     *     need not be stalled; {@code null} for a request, which can be refused
     */
    private boolean evict(long bytes, @Nullable Account responder) {
        var evicted = new ArrayList<Account>();
        synchronized (slowReaders) {
            long freed = 0;
            for (var reader : slowReaders) {
                boolean stalled = ticker.nanos() - reader.lastReadNanos > STALLED_NANOS;
                if (reader.equals(responder) || !(stalled || (responder != null && freed < bytes))) {
                    break;
                }
                evicted.add(reader);
                freed += reader.unread;
            }
            if (freed < bytes) {
                return false;
            }
            evicted.forEach(slowReaders::remove);
        }
        evicted.forEach(Account::disconnect);
        return true;
    }

    /** Returns whether large requests must be refused. Closes stalled connections instead, if there are any. */
    private boolean isFullAfterEviction() {
        return all.used() > largeLimit() && !evict(1, null);
    }

    private boolean isShort(boolean untrusted) {
        return isFullAfterEviction() || (untrusted && untrustedPool.used() > all.bytesMax() / 4);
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
        private volatile boolean trusted;

        /** Whether {@link #taken} is counted as untrusted. */
        private boolean untrusted;

        /**
         * Whether responses have taken memory beyond the limit for requests, whose spare part is not for new requests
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

        /** The part of {@link #used} for responses, plus {@link #inChannel}. */
        private volatile long unread;

        /** What the connection has taken from {@link #channels}. Only the event loop changes it. */
        private long inChannel;

        private final AtomicLong queued = new AtomicLong();

        /** When the client last took a part of them. Guarded by {@link #slowReaders}. */
        private long lastReadNanos;

        private Account(@Nullable Channel connection) {
            this.connection = connection;
            this.trusted = connection == null;
            this.untrusted = connection != null;
        }

        /** Returns the event loop of the connection; {@code null} if there is no connection. */
        public @Nullable Executor loop() {
            return connection == null ? null : connection.eventLoop();
        }

        /** Returns the error for a request for which there is not enough memory. */
        public RpcException refusal() {
            return errors.noMemory();
        }

        /** Returns whether the client has shown credentials, or needs none. */
        public boolean isTrusted() {
            return trusted;
        }

        /** Records that the client has shown credentials, or needs none. */
        public void trust() {
            if (!trusted) {
                trusted = true;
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
        public boolean use(long change) {
            return use(change, false);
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
            if (untrusted || after > 2 * SMALL_BYTES || !take(missing, false, true, all.bytesMax(), null)) {
                return false;
            }
            taken += missing;
            used += change;
            return true;
        }

        /**
         * Like {@link #use}, for responses. They may use more than requests, because the work for them is done.
         *
         * @param read whether the client has taken some bytes; those of an incomplete message free no memory
         */
        public synchronized boolean useForResponses(long change, boolean read) {
            if ((change == 0 && !read) || closed) {
                return true;
            }
            if (change != 0 && !use(change, true)) {
                return false;
            }
            countUnread(change, read);
            return true;
        }

        /** Like {@link #useForResponses}, for the bytes in the channel of a trusted connection. */
        synchronized boolean useForChannel(long change) {
            if (change == 0 || closed) {
                return true;
            }
            long limit = change < 0 ? Long.MAX_VALUE : channels.bytesMax();
            if (!channels.take(change, limit) && !(evict(change, this) && channels.take(change, limit + limit / 8))) {
                return false;
            }
            inChannel += change;
            countUnread(change, false);
            return true;
        }

        /**
         * Returns whether more output should stay in the heap, because the channel has a backlog, and the memory for
         * channels is more than half full, and fuller than the pool. The channel reports a change of its writability
         * when it is empty. Event loop only.
         */
        public boolean isChannelFull() {
            return hasChannelBacklog() && channels.used() > Math.max(channels.bytesMax() / 2, all.used() / 4 * 5);
        }

        /** Returns whether output waits for the socket of a trusted connection. Event loop only. */
        public boolean hasChannelBacklog() {
            return inChannel > 0;
        }

        /**
         * Returns whether a response of this length should be produced again later, rather than wait behind others of
         * its connection. That saves nothing for a short one, because its call stays in memory.
         */
        public boolean shouldPostpone(long length) {
            return length > 2 * CALL_BYTES && unreadBytes.get() + queuedBytes.get() > all.bytesMax() / 3;
        }

        private void countUnread(long change, boolean read) {
            long before = unread;
            unread = before + change;
            unreadBytes.addAndGet(change);
            if (connection != null && (before == 0 || change < 0 || read)) {
                synchronized (slowReaders) {
                    slowReaders.remove(this);
                    if (unread > 0) {
                        lastReadNanos = ticker.nanos();
                        slowReaders.add(this);
                    }
                }
            }
        }

        /** Counts a response that was just passed to the event loop, until that has written it. */
        public void queue(long length) {
            if (connection == null) {
                return;
            }
            long bytes = length + MESSAGE_BYTES;
            queuedBytes.addAndGet(bytes);
            if (queued.getAndAdd(bytes) == 0) {
                later(0, () -> queuedBytes.addAndGet(-queued.getAndSet(0)));
            }
        }

        /**
         * Returns whether a response may be passed to the event loop. Streams that wait for {@link #admits} stay below
         * this limit. It is for many that send a long message without waiting, faster than the event loops take them.
         */
        public boolean canQueue(long length) {
            return length <= SPARE_BYTES_MIN
                    || !isQueueLong()
                    || all.used() + queuedBytes.get() <= all.bytesMax() / 4 * 5;
        }

        /** Returns whether the responses on their way to the event loops take more than an eighth of the memory. */
        public boolean isQueueLong() {
            return connection != null && queuedBytes.get() > all.bytesMax() / 8;
        }

        /** Runs a task on the event loop, after the earlier ones; never if the loop has stopped. */
        public void later(long millis, Runnable task) {
            var loop = Objects.requireNonNull(connection).eventLoop();
            try {
                if (millis == 0) {
                    loop.execute(task);
                } else {
                    var _ = UnexpectedErrors.watched(loop.schedule(task, millis, TimeUnit.MILLISECONDS));
                }
            } catch (RejectedExecutionException stopped) {
                // The connection has ended with its loop.
            }
        }

        /**
         * Returns whether there is memory for a response that can wait; if not, closes the stalled connections. All
         * responses may use two thirds of the memory that nothing else uses. A client that has not read its earlier
         * ones waits from one third on, so that it does not delay the others. Beyond these limits, the connections with
         * unread responses and this one divide up to another eighth, so that a small message does not wait for other
         * clients.
         *
         * @param bytes the length of the response; {@link Long#MAX_VALUE} if it is unknown
         */
        public boolean admits(long bytes) {
            long responses = unreadBytes.get();
            long total = all.used() + channels.used();
            long third = Math.max(0, all.bytesMax() - total + responses) / 3;
            if (responses + queuedBytes.get() <= (unread > SMALL_BYTES ? third : 2 * third)) {
                return true;
            }
            evict(1, null);
            synchronized (slowReaders) {
                long rest = Math.max(all.bytesMax() / 128, Math.min(all.bytesMax() / 8, largeLimit() - all.used()));
                long share = (rest - queuedBytes.get()) / (slowReaders.size() + 1);
                if (bytes <= Math.max(SPARE_BYTES_MIN, share) - unread - queued.get()) {
                    return true;
                }
                // Responses that could not wait may have taken more. A few such clients must not stop all streams.
                return unread == 0
                        && slowReaders.size() < FEW_READERS
                        && total + 4 * queuedBytes.get() <= all.bytesMax();
            }
        }

        private void disconnect() {
            // Not immediately, because it may be the connection that is being read.
            later(0, this::disconnectNow);
        }

        /** Closes the connection of a client that does not read. Event loop only. */
        void disconnectNow() {
            var channel = Objects.requireNonNull(connection);
            var first = channel.pipeline().firstContext();
            if (channel.isActive() && first != null) {
                LOG.atWarn()
                        .addKeyValue("remote-addr", AddressText.of(channel.remoteAddress()))
                        .addKeyValue("unread-bytes", unread)
                        .log("closing the connection of a client that does not read its responses, to free memory");
                // This bypasses TLS, which would wait for the client to read its last message.
                var _ = first.close();
            }
        }

        private synchronized boolean use(long change, boolean answers) {
            if (closed) {
                return true;
            }
            if (untrusted && trusted) {
                untrusted = false;
                untrustedPool.release(taken);
            }
            if (overdrawn && !answers && change > 0) {
                overdrawn = isShort(untrusted);
                if (overdrawn) {
                    return false;
                }
            }
            long next = used + change;
            if (beyond && !answers && change > 0 && next > SMALL_BYTES) {
                beyond = isFullAfterEviction();
                if (beyond) {
                    return false;
                }
            }
            long spare = Math.max(
                    SPARE_BYTES_MIN, Math.min(SPARE_BYTES_MAX, (answers ? 0 : next - (unread - inChannel)) / 2));
            if (next > taken) {
                boolean small = next <= SMALL_BYTES;
                long limit = small || answers ? all.bytesMax() : largeLimit();
                if (!take(next + spare - taken, untrusted, small, limit, answers ? this : null)) {
                    return false;
                }
                beyond |= answers && all.used() > largeLimit();
                taken = next + spare;
            } else if (taken - next > 2 * (spare + SPARE_BYTES_MIN)) {
                release(taken - next - spare, untrusted);
                taken = next + spare;
            }
            used = next;
            return true;
        }

        /**
         * Returns a counter for memory that other threads release, or that stays in use after the connection is closed.
         */
        public Claim claim() {
            return new Claim(this);
        }

        /** Returns everything but the claims, at the end of the connection. */
        public synchronized void close() {
            if (!closed) {
                closed = true;
                release(taken, untrusted);
                channels.release(inChannel);
                unreadBytes.addAndGet(-unread);
                forget();
                synchronized (slowReaders) {
                    slowReaders.remove(this);
                }
            }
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
            if (change <= 0) {
                release(-change, untrusted);
            } else if (!take(change, untrusted, false, largeLimit(), null)) {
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
