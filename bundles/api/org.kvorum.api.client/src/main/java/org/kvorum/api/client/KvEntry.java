// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import org.kvorum.bytes.Bytes;

/**
 * A key with its value and its revisions.
 *
 * @param key the key
 * @param value the value; empty if it was not requested
 * @param createRevision the revision that created the key, after its last deletion if there was one
 * @param modRevision the revision of the last change
 * @param version 1 at creation, one more with each put; 0 for a key that was deleted
 * @param lease the lease that the key is attached to, 0 for none
 */
public record KvEntry(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {
    /** Returns the key as UTF-8 text. */
    public String keyText() {
        return key.toStringUtf8();
    }

    /** Returns the value as UTF-8 text. */
    public String text() {
        return value.toStringUtf8();
    }

    /** Returns the decoded value. */
    public <T> T value(Codec<T> codec) {
        return codec.decode(value);
    }
}
