// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import org.kvorum.bytes.Bytes;

/**
 * A request to write a key.
 *
 * @param key the key
 * @param value the new value
 * @param lease the lease to attach the key to, 0 for none
 * @param previous whether to return the previous entry
 */
public record Put(Bytes key, Bytes value, long lease, boolean previous) implements Op {
    /** Returns a request to write a key without a lease. */
    public static Put of(Bytes key, Bytes value) {
        return new Put(key, value, 0, false);
    }

    /** Returns a request to write a key without a lease. */
    public static Put of(String key, String value) {
        return of(Bytes.utf8(key), Bytes.utf8(value));
    }

    /** Returns a request to write an encoded value, without a lease. */
    public static <T> Put of(String key, T value, Codec<T> codec) {
        return of(Bytes.utf8(key), codec.encode(value));
    }

    /** Returns a copy of this request that attaches the key to a lease. */
    public Put lease(long id) {
        return new Put(key, value, id, previous);
    }

    /** Returns a copy of this request that also returns the previous entry. */
    public Put withPrevious() {
        return new Put(key, value, lease, true);
    }
}
