// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.doctor;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import org.kvorum.itests.support.FaultProxy;

/** The state of the network from one member to the peer port of another. */
enum Link {
    OPEN,
    /** Delays the bytes by 120 ms in each direction. */
    SLOW,
    /** Closes connections. */
    RESET,
    /** Keeps connections open, and transfers nothing. */
    SILENT,
    /** Stalls a connection at the first piece of more than 1,400 bytes, as TCP does with a wrong MTU. */
    DROPPING_LARGE,
    /** Closes streams, and never responds to a {@code POST /raft}, even after the link is open again. */
    LOSING_REQUESTS;

    /** Forwards a connection, in the state that the function returns for the hexadecimal id of its sender. */
    static void forward(FaultProxy.Connection connection, int port, Function<String, Link> links) throws IOException {
        connection.connect(FaultProxy.loopback(port));
        connection.forward((piece, length) -> {
            var text = new String(piece, 0, length, StandardCharsets.ISO_8859_1);
            // Requests that name their sender share connections with link probes, which do not.
            if (text.startsWith("GET /") || text.startsWith("POST /")) {
                connection.identify(text);
            }
            var from = connection.sender();
            while ((links.apply(from) == SILENT || (links.apply(from) == DROPPING_LARGE && 1400 < length))
                    && connection.isProxyListening()) {
                Thread.sleep(50);
            }
            var link = links.apply(from);
            if (link == LOSING_REQUESTS && text.startsWith("POST /raft ")) {
                connection.client.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
            if (link == RESET || link == LOSING_REQUESTS) {
                throw new IOException("connection lost");
            }
            if (link == SLOW) {
                Thread.sleep(120);
            }
        });
    }
}
