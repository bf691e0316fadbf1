// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kvorum.rpc.fake.FakeMember;

/** Sends raw HTTP/2 frames, because only clients in other languages send many pings. */
final class KeepaliveTest {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GO_AWAY = 7;
    private static final int PING_BYTES = 8;

    @Test
    void toleratesEarlyPingsOnANewConnectionWithoutCalls() throws Exception {
        try (var served = new EdgeFixture(new FakeMember(), Map.of("grpc-keepalive-min-time", "1000000000"));
                var socket = new Socket(InetAddress.getLoopbackAddress(), served.port)) {
            socket.setSoTimeout(120_000);
            var out = socket.getOutputStream();
            out.write(PREFACE);
            write(out, SETTINGS, 0);
            var in = new DataInputStream(socket.getInputStream());
            for (int i = 0; i < 5; i++) {
                write(out, PING, PING_BYTES);
                assertThat(respond(in)).as("ping %s", i).isEqualTo(PING);
                // The server tolerates one ping in a tenth of the configured second.
                Thread.sleep(110);
            }
        }
    }

    private static void write(OutputStream out, int type, int length) throws IOException {
        var frame = new byte[9 + length];
        frame[2] = (byte) length;
        frame[3] = (byte) type;
        out.write(frame);
        out.flush();
    }

    /** Returns the type of the next frame that could be the response to a ping. */
    private static int respond(DataInputStream in) throws IOException {
        while (true) {
            int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
            int type = in.readUnsignedByte();
            in.skipNBytes(5L + length);
            if (type == PING || type == GO_AWAY) {
                return type;
            }
        }
    }
}
