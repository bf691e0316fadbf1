// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;

/**
 * Deletes keys.
 *
 * @param keys the key or key range
 * @param previous whether to return the deleted entries
 */
public record Delete(KeyRange keys, boolean previous) implements Op {
    /** Returns a request to delete a key range. */
    public static Delete of(KeyRange keys) {
        return new Delete(keys, false);
    }

    /** Returns a request to delete one key. */
    public static Delete key(String key) {
        return of(KeyRange.single(Bytes.utf8(key)));
    }

    /** Returns a request to delete all keys with the prefix. */
    public static Delete prefix(String prefix) {
        return of(KeyRange.prefix(Bytes.utf8(prefix)));
    }

    /** Returns a copy of this request that also returns the deleted entries. */
    public Delete withPrevious() {
        return new Delete(keys, true);
    }
}
