// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import io.netty.util.concurrent.ScheduledFuture;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.concurrent.Ticker;
import org.kvorum.frames.Http2Error;

/** Ends the calls of a connection whose deadline has passed. Event loop only. */
final class Deadlines {
    /** How long a client may take to end a call itself after its deadline. */
    private static final long OVERDUE_NANOS = 2_000_000_000L;

    private final Http2Connection connection;
    private final FrameWriter writer;
    private final Ticker ticker;

    /** The calls with a deadline, the earliest first. */
    private final TreeSet<Http2Stream> limited = new TreeSet<>((a, b) ->
            a.deadlineNanos == b.deadlineNanos ? a.id - b.id : Long.signum(a.deadlineNanos - b.deadlineNanos));

    private @Nullable ScheduledFuture<?> timer;
    private long timerNanos;

    Deadlines(Http2Connection connection, FrameWriter writer, Ticker ticker) {
        this.connection = connection;
        this.writer = writer;
        this.ticker = ticker;
    }

    /** Starts the time of a call with a timeout. */
    void add(Http2Stream call) {
        call.deadlineNanos = ticker.nanos() + call.head.timeoutNanos();
        if (call.deadlineNanos == 0) {
            call.deadlineNanos = 1;
        }
        limited.add(call);
        if (timer == null || call.deadlineNanos - timerNanos < 0) {
            stopTimer();
            checkDeadlinesAt(call.deadlineNanos);
        }
    }

    /** Forgets a call that has ended. */
    void remove(Http2Stream call) {
        if (call.deadlineNanos != 0) {
            limited.remove(call);
        }
    }

    void stopTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void checkDeadlinesAt(long nanos) {
        timerNanos = nanos;
        timer = connection.schedule(this::checkDeadlines, Math.max(0, nanos - ticker.nanos()));
    }

    /** One timer serves all calls of the connection, because nearly all end long before their deadline. */
    private void checkDeadlines() {
        timer = null;
        long now = ticker.nanos();
        while (!limited.isEmpty() && limited.first().deadlineNanos - now <= 0) {
            endOverdue(limited.first(), now);
        }
        if (!limited.isEmpty()) {
            checkDeadlinesAt(limited.first().deadlineNanos);
        }
        writer.flush();
        writer.report();
        connection.closeIfDone();
    }

    /**
     * Ends a call whose deadline has passed. In the middle of a message, it first gives the client time to end the call
     * itself: the client would report the end as an incomplete message, not as its deadline.
     */
    private void endOverdue(Http2Stream call, long now) {
        if (call.isInMessage() && !call.overdue) {
            call.overdue = true;
            limited.remove(call);
            call.deadlineNanos = (now + OVERDUE_NANOS) | 1;
            limited.add(call);
        } else if (call.isInMessage()) {
            connection.reset(call, Http2Error.CANCEL);
        } else {
            writer.heads.trailers(
                    writer.out, call.id, StatusCode.DEADLINE_EXCEEDED, "context deadline exceeded", !call.headersSent);
            connection.reset(call, Http2Error.NONE);
        }
    }
}
