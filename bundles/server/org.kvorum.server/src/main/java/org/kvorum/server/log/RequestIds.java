// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates request ids that are unique in the cluster, also after a restart. An id consists of two bytes of the member
 * id, five bytes of the start time, and a counter in the lowest byte. The counter may overflow into the time, because
 * the time advances faster.
 *
 * <p>The layout follows etcd's package {@code idutil}.
 */
public final class RequestIds {
    private static final int MEMBER_SHIFT = 48;
    private static final int TIME_BITS = 40;
    private static final int COUNTER_BITS = 8;

    private final long prefix;
    private final AtomicLong suffix;

    public RequestIds(long memberId, InstantSource clock) {
        this.prefix = memberId << MEMBER_SHIFT;
        this.suffix = new AtomicLong((clock.millis() & ((1L << TIME_BITS) - 1)) << COUNTER_BITS);
    }

    /** Returns the next id; any thread. */
    public long next() {
        return prefix | (suffix.incrementAndGet() & ((1L << MEMBER_SHIFT) - 1));
    }
}
