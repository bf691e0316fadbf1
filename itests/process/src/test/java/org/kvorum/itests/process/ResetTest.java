// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.FaultProxy;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.tls.TestCertificates;

/** Makes connections of all kinds fail. The log output must not have Netty's own texts. */
@Tag("full")
class ResetTest {
    private static final int CONNECTIONS = 100;
    private static final String NETTY = ".*(exceptionCaught|\\(\\.\\.\\) failed|io\\.netty|SslHandler|StacklessClosed"
            + "|SSL/TLS|timed out after|invalid version format|java\\.[\\w.]+Exception).*";
    private static final List<String> REQUESTS = List.of(
            "GET /version HTTP/1.1\r\nHost: a\r\n\r\n",
            "POST /v3/kv/range HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n{",
            """
            GET /v3/watch HTTP/1.1\r
            Host: a\r
            Connection: Upgrade\r
            Upgrade: websocket\r
            Sec-WebSocket-Version: 13\r
            Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
            \r
            """,
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");

    private final long seed = Long.getLong("kvorum.seed", 1);
    private final Random random = new Random(seed);
    private final int[] ports = FreePorts.of(4);
    private final String plain = "http://127.0.0.1:" + ports[0];

    @TempDir
    private Path directory;

    private List<String> flags(Path authority, Path certificate, Path key) {
        return List.of(
                "--name=m1",
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=" + plain + ",https://127.0.0.1:" + ports[1],
                "--advertise-client-urls=" + plain,
                "--listen-peer-urls=https://127.0.0.1:" + ports[2],
                "--initial-advertise-peer-urls=https://127.0.0.1:" + ports[2],
                "--cert-file=" + certificate,
                "--key-file=" + key,
                "--peer-cert-file=" + certificate,
                "--peer-key-file=" + key,
                "--peer-trusted-ca-file=" + authority,
                "--max-learners=10");
    }

    @Test
    void logsNoTextOfNettyAfterResets() throws Exception {
        var authority = TestCertificates.authority(directory, "ca");
        var own = authority.issue("member", "127.0.0.1");
        var flags = flags(authority.file(), own.certificateFile(), own.keyFile());
        var gatewayFlags = List.of("gateway", "start", "--listen-addr=127.0.0.1:" + ports[3], "--endpoints=" + plain);
        try (var member = new MemberProcess(directory, flags);
                var gateway = new MemberProcess(Files.createDirectory(directory.resolve("gateway")), gatewayFlags);
                var peer = resetting(ports[2], 4000)) {
            member.start();
            gateway.spawn();
            gateway.awaitLine("ready to proxy");
            // The member connects to itself. With the second name, it rejects the certificate.
            addLearner(plain, peer.url().replace("http:", "https:"));
            addLearner(plain, peer.url().replace("http://127.0.0.1", "https://localhost"));

            var tls = authority.sockets(own);
            connect(ports[0], SocketFactory.getDefault(), 300);
            connect(ports[1], tls, 3000);
            connect(ports[2], tls, 3000);
            connect(ports[3], SocketFactory.getDefault(), 100);
            member.await(Await.every(100), "connections to the peers", () -> peer.accepted() > CONNECTIONS);
            member.terminate();
            gateway.terminate();

            assertThat(member.log()).anyMatch(line -> line.contains("rejected connection on peer endpoint"));
            for (var process : List.of(member, gateway)) {
                assertThat(process.log().stream().filter(line -> line.matches(NETTY)))
                        .as("seed %d", seed)
                        .isEmpty();
            }
        }
    }

    @Test
    void logsNoTextOfNettyForWrongAddresses() throws Exception {
        var authority = TestCertificates.authority(directory, "ca");
        var own = authority.issue("member", "127.0.0.1");
        var loopback = InetAddress.getLoopbackAddress();
        // Without an accept, the first socket never responds, and the second soon drops new connections.
        try (var silent = new ServerSocket(0, 1000, loopback);
                var full = new ServerSocket(0, 1, loopback);
                var other = new FaultProxy(FaultProxy.loopback(0), 0, connection -> {
                    connection.client.getOutputStream().write("220 mail server ready\r\n".getBytes(US_ASCII));
                    connection.start(() -> connection.client.getInputStream().readAllBytes());
                });
                var member =
                        new MemberProcess(directory, flags(authority.file(), own.certificateFile(), own.keyFile()));
                var gateway = new MemberProcess(
                        Files.createDirectory(directory.resolve("gateway")),
                        List.of(
                                "gateway",
                                "start",
                                "--listen-addr=127.0.0.1:" + ports[3],
                                "--endpoints=127.0.0.1:" + full.getLocalPort()))) {
            member.setVariables(Map.of("NOTIFY_SOCKET", "@missing-" + ports[0]));
            member.start();
            gateway.spawn();
            gateway.awaitLine("ready to proxy");
            var addresses = List.of(
                    "127.0.0.1:" + silent.getLocalPort(),
                    "127.0.0.1:" + full.getLocalPort(),
                    URI.create(other.url()).getAuthority());
            for (var address : addresses) {
                addLearner(plain, "http://" + address);
                addLearner(plain, "https://" + address);
            }
            addLearner(plain, "unix://missing:1");
            // The first byte of a handshake, and then no TLS.
            for (int port : List.of(ports[1], ports[2])) {
                try (var socket = new Socket(loopback, port)) {
                    socket.getOutputStream().write("\026 is not a TLS record".getBytes(US_ASCII));
                    socket.getInputStream().readAllBytes();
                } catch (SocketException reset) {
                    // The member has closed the connection.
                }
            }
            gateway.await(Await.every(500), "a connection timeout", () -> {
                new Socket(loopback, ports[3]).close();
                return gateway.log().stream().anyMatch(line -> line.contains("deactivated an endpoint"));
            });
            member.awaitLine("failed to notify init daemon");
            member.awaitLine("handshake time");
            member.terminate();
            gateway.terminate();

            assertThat(Stream.of(member, gateway).flatMap(process -> process.log().stream()))
                    .filteredOn(line -> line.matches(NETTY))
                    .isEmpty();
        }
    }

    private static void addLearner(String member, String url) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(member + "/v3/cluster/member/add"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"peerURLs\":[\"" + url + "\"],\"isLearner\":true}"));
        var response = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private void connect(int port, SocketFactory sockets, int bytesMax) throws IOException {
        try (var proxy = resetting(port, bytesMax)) {
            for (int i = 0; i < CONNECTIONS; i++) {
                try (var socket = sockets.createSocket(
                        InetAddress.getLoopbackAddress(),
                        URI.create(proxy.url()).getPort())) {
                    socket.setSoTimeout(200);
                    socket.getOutputStream()
                            .write(REQUESTS.get(i % REQUESTS.size()).getBytes(US_ASCII));
                    socket.getInputStream().read();
                } catch (IOException reset) {
                    // That is the purpose.
                }
            }
        }
    }

    /** Returns a proxy that resets both sides when their bytes reach a random sum, or when one side closes. */
    private FaultProxy resetting(int port, int bytesMax) throws IOException {
        return new FaultProxy(FaultProxy.loopback(0), 0, connection -> {
            var left = new AtomicInteger(random.nextInt(bytesMax));
            connection.connect(FaultProxy.loopback(port));
            connection.client.setSoLinger(true, 0);
            connection.server.setSoLinger(true, 0);
            connection.start(() -> copy(connection.client, connection.server.getOutputStream(), left));
            connection.start(() -> copy(connection.server, connection.client.getOutputStream(), left));
        });
    }

    private static void copy(Socket from, OutputStream to, AtomicInteger left) throws IOException {
        var piece = new byte[4096];
        for (int length; left.get() > 0 && (length = from.getInputStream().read(piece)) > 0; ) {
            to.write(piece, 0, Math.max(0, Math.min(length, left.getAndAdd(-length))));
        }
        throw new IOException("reset");
    }
}
