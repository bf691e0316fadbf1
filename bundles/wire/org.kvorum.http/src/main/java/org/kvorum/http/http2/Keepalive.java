// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import io.netty.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.concurrent.Ticker;
import org.kvorum.http.call.GrpcLimits;

/**
 * The pings of a connection, by the same rules as in other gRPC servers: finds a client that pings too often, and one
 * that is gone. Event loop only.
 */
final class Keepalive {
    /**
     * Clients may ping this many times more often than configured. grpc-go ignores the first ping after each response,
     * so it tolerates clients that send only a few pings, such as those for Python.
     */
    private static final int TOLERANCE = 10;

    private static final int EARLY_MAX = 2;

    private final Http2Connection connection;
    private final GrpcLimits limits;
    private final Ticker ticker;

    private boolean clientPinged;
    private long lastPingNanos;
    private int earlyPings;

    private long lastReadNanos;
    private boolean serverPinged;
    private @Nullable ScheduledFuture<?> idleTimer;

    Keepalive(Http2Connection connection, GrpcLimits limits, Ticker ticker) {
        this.connection = connection;
        this.limits = limits;
        this.ticker = ticker;
    }

    void start() {
        received();
        if (limits.pings()) {
            checkIdleAfter(limits.keepaliveInterval().toNanos());
        }
    }

    void stop() {
        if (idleTimer != null) {
            idleTimer.cancel(false);
        }
    }

    /** Called when the client has sent anything. */
    void received() {
        lastReadNanos = ticker.nanos();
        serverPinged = false;
    }

    /** Called when the server sends headers or data. A client may then ping again. */
    void sent() {
        clientPinged = false;
        earlyPings = 0;
    }

    /** Returns whether a ping of the client is acceptable now. */
    boolean acceptsPing() {
        long now = ticker.nanos();
        if (!clientPinged || now - lastPingNanos >= limits.keepaliveMin().toNanos() / TOLERANCE) {
            clientPinged = true;
            lastPingNanos = now;
            return true;
        }
        return ++earlyPings <= EARLY_MAX;
    }

    private void checkIdleAfter(long nanos) {
        idleTimer = connection.schedule(this::checkIdle, nanos);
    }

    /** Pings a client that has sent nothing for a while, and disconnects it if it does not respond. */
    private void checkIdle() {
        long left = limits.keepaliveInterval().toNanos() - (ticker.nanos() - lastReadNanos);
        if (left > 0) {
            checkIdleAfter(left);
        } else if (serverPinged) {
            connection.close();
        } else {
            serverPinged = true;
            connection.writer.ping();
            checkIdleAfter(limits.keepaliveTimeout().toNanos());
        }
    }
}
