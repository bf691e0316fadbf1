// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The permissions that were computed for sets of roles. All combinations together could be far larger than the roles,
 * so the cache is emptied when it is full. Thread-safe.
 */
final class RightsCache {
    /** The size that the cache may have in any case. It is a part of the heap's reserve. */
    private static final long BYTES_MIN = 8L << 20;

    private static final int ENTRY_BYTES = 256;

    private final Map<List<String>, AuthState.Rights> byRoles = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();

    AuthState.@Nullable Rights get(List<String> roles) {
        return byRoles.get(roles);
    }

    /** Adds an entry; {@code chargedBytes} is the size up to which the cache counts as data. */
    void put(List<String> roles, AuthState.Rights rights, long chargedBytes) {
        long size =
                ENTRY_BYTES + rights.readable().heapBytes() + rights.writable().heapBytes();
        if (BYTES_MIN + chargedBytes < bytes.get() + size) {
            clear();
        }
        bytes.addAndGet(size);
        byRoles.put(roles, rights);
    }

    void clear() {
        bytes.set(0);
        byRoles.clear();
    }
}
