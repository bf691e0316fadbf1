// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import java.time.Duration;

/**
 * The limits of gRPC connections.
 *
 * @param messageBytesMax the largest message that is accepted, also after decompression
 * @param concurrentStreamsMax the most concurrent calls on one connection, 0 for no limit
 * @param keepaliveMin the minimum time between pings of a client
 * @param keepaliveInterval how often an idle connection is pinged, 0 for never
 * @param keepaliveTimeout how long the response to a ping may take; 0 disables the pings
 */
public record GrpcLimits(
        int messageBytesMax,
        long concurrentStreamsMax,
        Duration keepaliveMin,
        Duration keepaliveInterval,
        Duration keepaliveTimeout) {
    /** The allowance for the parts of a message around its content. */
    public static final int OVERHEAD_BYTES = 512 * 1024;

    /** Returns the limit for messages whose content may have this size. */
    public static int withOverhead(long contentBytes) {
        return (int) Math.min(contentBytes, Integer.MAX_VALUE - OVERHEAD_BYTES) + OVERHEAD_BYTES;
    }

    /** Returns whether idle connections are pinged. */
    public boolean pings() {
        return keepaliveInterval.compareTo(Duration.ZERO) > 0 && keepaliveTimeout.compareTo(Duration.ZERO) > 0;
    }
}
