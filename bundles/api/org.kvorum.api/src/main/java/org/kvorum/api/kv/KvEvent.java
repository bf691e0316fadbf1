// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;

/**
 * One change of one key ({@code mvccpb.Event} without the previous pair). All watchers of the key share one instance.
 *
 * @param delete whether the key was deleted
 * @param key the key
 * @param modRevision the revision that changed it
 * @param created whether the put created the key; then there is no previous pair
 * @param encoded the encoded event
 */
public record KvEvent(boolean delete, Bytes key, long modRevision, boolean created, Bytes encoded) {
    /** Returns the event of a put. */
    public static KvEvent put(Bytes key, long modRevision, boolean created, Bytes keyValue) {
        var encoded =
                new WireWriter(keyValue.length() + 8).bytesPresent(2, keyValue).toBytes();
        return new KvEvent(false, key, modRevision, created, encoded);
    }

    /** Returns the encoded pair; for a delete it holds only key and mod revision. */
    public Bytes keyValue() {
        return WireReader.findBytes(2, encoded);
    }

    /** Estimates the memory that the event keeps alive. */
    public long heapBytes() {
        return 128L + key.length() + encoded.length();
    }

    /** Returns the event of a delete. */
    public static KvEvent delete(Bytes key, long modRevision) {
        var keyValue = new WireWriter(key.length() + 16)
                .bytes(1, key)
                .varint(3, modRevision)
                .toBytesInPlace();
        var encoded = new WireWriter(keyValue.length() + 8)
                .varintPresent(1, 1)
                .bytesPresent(2, keyValue)
                .toBytes();
        return new KvEvent(true, key, modRevision, false, encoded);
    }
}
