// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The parts of a client's first message that are needed without an engine.
 *
 * @param serverName the name (SNI) for the log, because the engines forget it when a handshake fails; empty if there is
 *     none
 * @param protocols the offered application protocols (ALPN)
 */
record ClientHello(String serverName, List<String> protocols) {
    /** The headers of the record and the message, the version, and the random bytes. */
    private static final int FIXED_BYTES = 5 + 4 + 2 + 32;

    private static final int SERVER_NAME = 0;
    private static final int PROTOCOLS = 16;
    private static final int PROTOCOLS_MAX = 16;
    private static final int NAME_BYTES_MAX = 255;

    /** Reads the first bytes of a client, which may be incomplete or malformed. */
    static ClientHello of(ByteBuf received) {
        var in = received.duplicate();
        take(in, FIXED_BYTES);
        // the session ID, the cipher suites and the compression methods
        take(in, number(in, 1));
        take(in, number(in, 2));
        take(in, number(in, 1));
        var extensions = take(in, number(in, 2));
        var serverName = "";
        var protocols = new ArrayList<String>();
        while (extensions.isReadable()) {
            int type = number(extensions, 2);
            var data = take(extensions, number(extensions, 2));
            if (type == SERVER_NAME) {
                // the length of the list, and the type of its only name
                take(data, 3);
                int length = number(data, 2);
                serverName = length <= Math.min(NAME_BYTES_MAX, data.readableBytes())
                        ? take(data, length).toString(StandardCharsets.US_ASCII)
                        : "";
            } else if (type == PROTOCOLS) {
                var names = take(data, number(data, 2));
                while (names.isReadable() && protocols.size() < PROTOCOLS_MAX) {
                    protocols.add(take(names, number(names, 1)).toString(StandardCharsets.US_ASCII));
                }
            }
        }
        return new ClientHello(serverName, protocols);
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
