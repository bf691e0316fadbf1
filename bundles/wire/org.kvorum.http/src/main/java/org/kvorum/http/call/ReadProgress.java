// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import io.netty.channel.Channel;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.kvorum.concurrent.Ticker;
import org.kvorum.sockets.AddressText;
import org.kvorum.sockets.UnexpectedErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How the client of a connection reads its output: promptly, slowly, or not at all. The connection has a backlog while
 * output waits for a flow-control window or for the socket. Only the event loop reports; any thread may ask.
 */
final class ReadProgress {
    private static final Logger LOG = LoggerFactory.getLogger(ReadProgress.class);

    /** A prompt client has shorter backlogs, as when a message is larger than its window. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * A busy event loop sees late that a client has read. So a backlog must also outlast this many timers in a row.
     * Between two of them, the loop reads its sockets.
     */
    private static final int POLLS = 5;

    private static final long POLL_MILLIS = 15;

    /** A client that has read nothing of a backlog for this long is stalled. A slow one stays slow for as long. */
    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The system may send a window for this long. A limit, because it also sends the replies to pings. */
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final @Nullable Channel connection;
    private final Ticker ticker;
    private final ToLongFunction<Channel> millisSinceSent;

    private boolean inStreams;
    private boolean inSocket;
    private boolean polling;
    private volatile int pollsLeft;
    private volatile boolean backlog;
    private volatile long backlogNanos;
    private volatile long readNanos;
    private volatile long slowUntilNanos;

    /** See {@link org.kvorum.sockets.Sockets#millisSinceSent} for the last argument. */
    ReadProgress(@Nullable Channel connection, Ticker ticker, ToLongFunction<Channel> millisSinceSent) {
        this.millisSinceSent = millisSinceSent;
        this.connection = connection;
        this.ticker = ticker;
        this.slowUntilNanos = ticker.nanos();
    }

    /** Records whether output waits in HTTP/2 streams, and whether some has left them. */
    void streams(boolean waits, boolean read) {
        inStreams = waits;
        update(read);
    }

    /** Records whether output waits for the socket, and whether that has taken some of it. */
    void socket(boolean waits, boolean read) {
        inSocket = waits;
        update(read);
    }

    private void update(boolean read) {
        boolean waits = inStreams || inSocket;
        if (!waits && !backlog) {
            return;
        }
        long now = ticker.nanos();
        if (!backlog) {
            backlogNanos = now;
            countPolls(POLLS);
        } else if (isOld(now)) {
            slowUntilNanos = now + STALLED_NANOS;
        }
        if (read || !backlog) {
            readNanos = now;
        }
        backlog = waits;
    }

    private void countPolls(int left) {
        if (!polling && left > 0) {
            polling = later(POLL_MILLIS, () -> {
                polling = false;
                countPolls(backlog ? pollsLeft - 1 : 0);
            });
        }
        pollsLeft = polling ? left : 0;
    }

    private boolean isOld(long now) {
        return pollsLeft == 0 && now - backlogNanos > SLOW_NANOS;
    }

    boolean hasBacklog() {
        return backlog;
    }

    boolean isSlow() {
        long now = ticker.nanos();
        return slowUntilNanos - now > 0 || (backlog && isOld(now));
    }

    boolean isStalled() {
        return backlog && ticker.nanos() - readNanos > STALLED_NANOS;
    }

    /** Returns when the client has last read a part of its backlog. */
    long readNanos() {
        return readNanos;
    }

    /** Runs a task on the event loop, after the earlier ones. Returns {@code false} if there is no such loop. */
    boolean later(long millis, Runnable task) {
        if (connection == null) {
            return false;
        }
        try {
            if (millis == 0) {
                connection.eventLoop().execute(task);
            } else {
                var _ = UnexpectedErrors.watched(connection.eventLoop().schedule(task, millis, TimeUnit.MILLISECONDS));
            }
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    /** Runs a task on the event loop, after the earlier ones; at once if there is no such loop. */
    void soon(Runnable task) {
        if (!later(0, task)) {
            task.run();
        }
    }

    /** Closes the connection if it is stalled, also according to the system. Event loop only. */
    void disconnectIfStalled(long unreadBytes) {
        if (connection != null
                && (inSocket || ticker.nanos() - readNanos < WINDOW_NANOS)
                && TimeUnit.MILLISECONDS.toNanos(millisSinceSent.applyAsLong(connection)) < STALLED_NANOS) {
            return;
        }
        if (isStalled()) {
            disconnect(unreadBytes);
        }
    }

    /** Closes the connection, to free its memory. Event loop only. */
    void disconnect(long unreadBytes) {
        var first = connection == null ? null : connection.pipeline().firstContext();
        if (first != null && first.channel().isActive()) {
            LOG.atWarn()
                    .addKeyValue("remote-addr", AddressText.of(first.channel().remoteAddress()))
                    .addKeyValue("unread-bytes", unreadBytes)
                    .log("closing the connection of a client that does not read its responses, to free memory");
            // This bypasses TLS, which would wait for the client to read its last message.
            var _ = first.close();
        }
    }
}
