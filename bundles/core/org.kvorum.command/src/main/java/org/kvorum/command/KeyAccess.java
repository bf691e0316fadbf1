// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;

/**
 * One access to keys by a request. Permissions, limits, the audit log and the caches of proxies know nothing else about
 * the keys of a request.
 *
 * @param kind the kind of access
 * @param keys the keys; without meaning if there is a lease
 * @param lease stands for the keys that are attached to this lease; 0 for none
 * @param operation the {@link PutRequest} of a put; for a read that returns pairs, a {@link RangeRequest} for them
 */
public record KeyAccess(
        Kind kind, KeyRange keys, long lease, @Nullable Command operation) {
    /** The kinds of access. All but the first need write permission. */
    public enum Kind {
        READ,
        PUT,
        DELETE,
        /** Changes no key, but how long it lives. */
        KEEP
    }

    /** Returns a read that returns no pairs itself, such as a comparison or a watch. */
    public static KeyAccess read(KeyRange keys) {
        return new KeyAccess(Kind.READ, keys, 0, null);
    }

    /** Returns the use of all keys of a lease; nothing for the id 0, which no lease has. */
    public static List<KeyAccess> ofLease(Kind kind, long lease) {
        return lease == 0 ? List.of() : List.of(new KeyAccess(kind, KeyRange.single(Bytes.EMPTY), lease, null));
    }

    /** Returns whether keys may change. */
    public boolean changes() {
        return kind == Kind.PUT || kind == Kind.DELETE;
    }
}
