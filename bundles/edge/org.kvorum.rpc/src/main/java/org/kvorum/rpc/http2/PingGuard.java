// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.http2;

/** Finds clients that ping too often, by the same rules as other gRPC servers. */
final class PingGuard {
    /**
     * Clients may ping this many times more often than configured. grpc-go ignores the first ping after each answer, so
     * it tolerates clients that send only a few pings, such as those for Python.
     */
    private static final int PATIENCE = 10;

    private static final int EARLY_MAX = 2;

    private final long intervalNanos;
    private boolean pinged;
    private long lastNanos;
    private int early;

    PingGuard(long intervalNanos) {
        this.intervalNanos = intervalNanos / PATIENCE;
    }

    /** Called when the server sends headers or data. A client may then ping again. */
    void sent() {
        pinged = false;
        early = 0;
    }

    /** Returns whether a ping at this time is acceptable. */
    boolean accepts(long nowNanos) {
        if (!pinged || nowNanos - lastNanos >= intervalNanos) {
            pinged = true;
            lastNanos = nowNanos;
            return true;
        }
        return ++early <= EARLY_MAX;
    }
}
