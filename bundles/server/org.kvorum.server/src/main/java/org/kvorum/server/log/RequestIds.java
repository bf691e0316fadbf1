// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Request ids that are unique in the cluster, also across restarts. Thread-safe and lock-free.
 *
 * <p>The layout is the same as etcd's. From the top: the low 16 bits of the member id, the low 40 bits of the start
 * time in milliseconds, and a count of 8 bits. The count carries into the time, but never into the member id.
 */
public final class RequestIds {
    private static final long MEMBER_BITS = 0xffffL << 48;

    private final AtomicLong last;

    public RequestIds(long memberId, InstantSource clock) {
        last = new AtomicLong(withMemberOf(memberId << 48, clock.millis() << 8));
    }

    public long next() {
        return last.updateAndGet(id -> withMemberOf(id, id + 1));
    }

    private static long withMemberOf(long id, long timeAndCount) {
        return (id & MEMBER_BITS) | (timeAndCount & ~MEMBER_BITS);
    }
}
