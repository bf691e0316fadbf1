// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.time.Duration;
import java.util.Optional;
import org.kvorum.bytes.Bytes;

/**
 * A request for a lock.
 *
 * @param name the name of the lock; its keys have the prefix {@code name/}
 * @param value the value of the holder's key, which others can read
 * @param ttl the TTL of the lock's own lease: how long the lock stays held after this process dies
 * @param lease an existing lease to use instead. It stays open when the lock is released. A lease has one place in the
 *     queue: if it already holds the lock, the request succeeds immediately
 */
public record LockRequest(Bytes name, Bytes value, Duration ttl, Optional<HeldLease> lease) {
    /** Returns a request with an empty value and a TTL of ten seconds. */
    public static LockRequest of(Bytes name) {
        return new LockRequest(name, Bytes.EMPTY, Duration.ofSeconds(10), Optional.empty());
    }

    /** Returns a request with an empty value and a TTL of ten seconds. */
    public static LockRequest of(String name) {
        return of(Bytes.utf8(name));
    }

    /** Returns a copy of this request with another value. */
    public LockRequest value(Bytes otherValue) {
        return new LockRequest(name, otherValue, ttl, lease);
    }

    /** Returns a copy of this request with another TTL. */
    public LockRequest ttl(Duration otherTtl) {
        return new LockRequest(name, value, otherTtl, lease);
    }

    /** Returns a copy of this request that uses an existing lease. */
    public LockRequest lease(HeldLease existing) {
        return new LockRequest(name, value, existing.ttl(), Optional.of(existing));
    }
}
