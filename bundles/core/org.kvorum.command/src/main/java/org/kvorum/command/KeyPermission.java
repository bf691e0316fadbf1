// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.findBytes;
import static org.kvorum.bytes.wire.WireReader.findNumber;

import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.WireWriter;

/**
 * The right of a role to read or write some keys ({@code authpb.KeyPermission}).
 *
 * @param type one of the constants
 * @param keys the keys
 */
public record KeyPermission(int type, KeyRange keys) {
    public static final int READ = 0;
    public static final int WRITE = 1;
    public static final int READ_WRITE = 2;

    /** Reads the message. */
    public static KeyPermission decode(Bytes message) {
        return new KeyPermission(
                (int) findNumber(1, message), new KeyRange(findBytes(2, message), findBytes(3, message)));
    }

    /** Writes the fields of the message. */
    public void writeTo(WireWriter out) {
        out.varint(1, type).bytes(2, keys.key()).bytes(3, keys.rangeEnd());
    }
}
