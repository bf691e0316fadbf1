// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.WireReader.BYTES;
import static org.kvorum.bytes.WireReader.VARINT;

import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireReader;
import org.kvorum.bytes.WireWriter;

/**
 * The right of a role to read or write some keys ({@code authpb.Permission}).
 *
 * @param type one of the constants
 * @param keys the keys
 */
public record Permission(int type, KeyRange keys) {
    public static final int READ = 0;
    public static final int WRITE = 1;
    public static final int READ_WRITE = 2;

    /** Reads the message. */
    public static Permission decode(Bytes message) {
        int type = READ;
        Bytes key = Bytes.EMPTY;
        Bytes rangeEnd = Bytes.EMPTY;
        var in = new WireReader(message);
        while (in.next()) {
            switch (in.tag()) {
                case VARINT + 1 -> type = in.int32();
                case BYTES + 2 -> key = in.bytes();
                case BYTES + 3 -> rangeEnd = in.bytes();
                default -> in.skip();
            }
        }
        return new Permission(type, new KeyRange(key, rangeEnd));
    }

    /** Writes the fields of the message. */
    public void writeTo(WireWriter out) {
        out.varint(1, type).bytes(2, keys.key()).bytes(3, keys.rangeEnd());
    }
}
