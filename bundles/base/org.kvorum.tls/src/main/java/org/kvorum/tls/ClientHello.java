// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/** Reads the server name (SNI) for the log, because the engines forget it when a handshake fails. */
final class ClientHello {
    /** The headers of the record and the message, the version, and the random bytes. */
    private static final int FIXED_BYTES = 5 + 4 + 2 + 32;

    private static final int SERVER_NAME = 0;
    private static final int NAME_BYTES_MAX = 255;

    private ClientHello() {}

    /**
     * Returns the name in the first bytes of a client, which may be incomplete or malformed; empty if they have none.
     */
    static String serverName(ByteBuf received) {
        var in = received.duplicate();
        take(in, FIXED_BYTES);
        // the session ID, the cipher suites and the compression methods
        take(in, number(in, 1));
        take(in, number(in, 2));
        take(in, number(in, 1));
        var extensions = take(in, number(in, 2));
        while (extensions.isReadable()) {
            int type = number(extensions, 2);
            var data = take(extensions, number(extensions, 2));
            if (type == SERVER_NAME) {
                // the length of the list, and the type of its only name
                take(data, 3);
                int length = number(data, 2);
                return length <= Math.min(NAME_BYTES_MAX, data.readableBytes())
                        ? take(data, length).toString(StandardCharsets.US_ASCII)
                        : "";
            }
        }
        return "";
    }

    /** Reads this many bytes, or all that are left. */
    private static ByteBuf take(ByteBuf in, int bytes) {
        return in.readSlice(Math.min(bytes, in.readableBytes()));
    }

    private static int number(ByteBuf in, int bytes) {
        int number = 0;
        for (var digits = take(in, bytes); digits.isReadable(); ) {
            number = number << Byte.SIZE | digits.readUnsignedByte();
        }
        return number;
    }
}
