// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.BYTES;
import static org.kvorum.bytes.wire.WireReader.VARINT;

import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;

/**
 * A stored pair ({@code mvccpb.KeyValue}). The engine stores this encoding and {@code HashKV} hashes it, so every
 * member must write the same bytes.
 *
 * @param key the key
 * @param createRevision the revision that created the key, after its last deletion if there was one
 * @param modRevision the revision of the last change
 * @param version 1 at creation, one more with each put
 * @param value the value
 * @param lease the lease it is attached to, 0 for none
 */
public record KeyValue(Bytes key, long createRevision, long modRevision, long version, Bytes value, long lease) {
    /** Returns the message. */
    public Bytes encode() {
        var out = new WireWriter(key.length() + value.length() + 48);
        writeTo(out);
        return out.toBytes();
    }

    /** Reads the message. */
    public static KeyValue decode(Bytes message) {
        Bytes key = Bytes.EMPTY;
        long createRevision = 0;
        long modRevision = 0;
        long version = 0;
        Bytes value = Bytes.EMPTY;
        long lease = 0;
        var in = new WireReader(message);
        while (in.next()) {
            switch (in.tag()) {
                case BYTES + 1 -> key = in.bytes();
                case VARINT + 2 -> createRevision = in.varint();
                case VARINT + 3 -> modRevision = in.varint();
                case VARINT + 4 -> version = in.varint();
                case BYTES + 5 -> value = in.bytes();
                case VARINT + 6 -> lease = in.varint();
                default -> in.skip();
            }
        }
        return new KeyValue(key, createRevision, modRevision, version, value, lease);
    }

    /** Writes the fields of the message, in ascending order. */
    public void writeTo(WireWriter out) {
        out.bytes(1, key);
        out.varint(2, createRevision);
        out.varint(3, modRevision);
        out.varint(4, version);
        out.bytes(5, value);
        out.varint(6, lease);
    }
}
