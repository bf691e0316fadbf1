// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.osgi.brought.faulty.DefectiveService;
import org.kvorum.itests.support.FreePorts;

/** The log has each defect of the server's code, and nothing about clients that only break their connections. */
@Tag("full")
class ConnectionErrorsTest {
    private static final String HOST = "127.0.0.1";

    /** An encrypted alert of 32 bytes, which the key of the connection does not fit. */
    private static final byte[] BAD_RECORD = Arrays.copyOf(new byte[] {23, 3, 3, 0, 32}, 5 + 32);

    @TempDir
    private Path directory;

    @Test
    void defectsAreLoggedAndBrokenConnectionsAreNot() throws Exception {
        var plain = Seat.at(HOST, directory, "a");
        int securePort = FreePorts.of(1)[0];
        var seat = plain.with("auto-tls", "true")
                .with("listen-client-urls", plain.clientUrl() + ",https://" + HOST + ":" + securePort);
        try (var framework = KvorumFramework.start(seat).awaitReady();
                var calls = new RawCalls(seat.clientUrl())) {
            int before = framework.log().size();
            reset(Integer.parseInt(seat.clientUrl().replaceAll(".*:", "")));
            reset(seat.peerPort());
            failAfterTheHandshake(securePort);
            var http = new JsonClient(seat.clientUrl());
            assertThat(http.get("/version")).contains("etcdserver");
            assertThat(framework.log().stream().skip(before)).noneMatch(line -> line.contains("Exception"));

            framework
                    .install(TestBundles.makeOf(directory, "test.defective", DefectiveService.class))
                    .start();
            for (var method : List.of("Bug", "Library", "Stream")) {
                assertThatThrownBy(() -> calls.call("test.Defective/" + method, ""))
                        .isInstanceOf(StatusRuntimeException.class);
                assertLogged(framework, "defect in " + method);
            }
            assertThatThrownBy(() -> http.post("/defective", "")).isInstanceOf(IOException.class);
            assertLogged(framework, "defect in a page");
        }
    }

    private static void assertLogged(KvorumFramework framework, String text) throws IOException {
        assertThat(framework.log()).anyMatch(line -> line.contains("\"level\":\"error\"") && line.contains(text));
    }

    private static void reset(int port) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoLinger(true, 0);
        }
    }

    /** Returns when the member has closed the connection. */
    private static void failAfterTheHandshake(int port) throws Exception {
        var context = SSLContext.getInstance("TLS");
        context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port);
                var secure = (SSLSocket) context.getSocketFactory().createSocket(socket, HOST, port, false)) {
            socket.setSoTimeout((int) KvorumFramework.TIMEOUT.toMillis());
            secure.startHandshake();
            socket.getOutputStream().write(BAD_RECORD);
            socket.getInputStream().readAllBytes();
        }
    }
}
