// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class TcpGatewayTest {
    /** Not an ephemeral port, which the next listener could get. */
    private static final int CLOSED_PORT = 1;

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int PIECE_BYTES = 100;

    private static TcpGateway to(int... ports) throws IOException {
        var targets = Arrays.stream(ports)
                .mapToObj(port -> new Target("127.0.0.1", port, 0, 0))
                .toList();
        return new TcpGateway(
                new InetSocketAddress(LOOPBACK, 0),
                new EndpointSelector(targets, Duration.ofMinutes(1), System::nanoTime, new Random(1)));
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 50, LOOPBACK);
    }

    private static Socket connect(TcpGateway gateway) throws IOException {
        return new Socket(LOOPBACK, gateway.address().getPort());
    }

    /** The server reads in small pieces, so it is slower than the client, and the gateway has to wait for it. */
    @Test
    void allBytesArriveInBothDirections() throws Exception {
        var sent = new byte[20_000_000];
        new Random(2).nextBytes(sent);
        try (var server = listen();
                var gateway = to(server.getLocalPort());
                var client = connect(gateway);
                var accepted = server.accept()) {
            var echo = CompletableFuture.runAsync(() -> {
                try {
                    var received = new byte[sent.length];
                    var input = new DataInputStream(accepted.getInputStream());
                    for (int i = 0; i < received.length; i += PIECE_BYTES) {
                        input.readFully(received, i, PIECE_BYTES);
                    }
                    accepted.getOutputStream().write(received);
                    accepted.shutdownOutput();
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });
            client.getOutputStream().write(sent);
            assertThat(client.getInputStream().readAllBytes()).isEqualTo(sent);
            echo.join();
        }
    }

    @Test
    void anotherEndpointServesIfOneIsDown() throws Exception {
        try (var server = listen();
                var gateway = to(CLOSED_PORT, server.getLocalPort())) {
            for (int i = 0; i < 3; i++) {
                try (var client = connect(gateway);
                        var accepted = server.accept()) {
                    accepted.getOutputStream().write(7);
                    assertThat(client.getInputStream().read()).isEqualTo(7);
                }
            }
        }
    }

    @Test
    void aClientIsDisconnectedIfNoEndpointIsReachable() throws Exception {
        try (var gateway = to(CLOSED_PORT);
                var client = connect(gateway)) {
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void theEndpointSeesThatTheClientHasLeft() throws Exception {
        try (var server = listen();
                var gateway = to(server.getLocalPort())) {
            var client = connect(gateway);
            try (var accepted = server.accept()) {
                client.close();
                assertThat(accepted.getInputStream().read()).isEqualTo(-1);
            }
        }
    }

    @Test
    void anAddressInUseIsAnError() throws Exception {
        try (var server = listen()) {
            var address = new InetSocketAddress(LOOPBACK, server.getLocalPort());
            var targets = new EndpointSelector(
                    List.of(new Target("127.0.0.1", 1, 0, 0)), Duration.ZERO, System::nanoTime, new Random(1));
            assertThatThrownBy(() -> new TcpGateway(address, targets))
                    .isInstanceOf(IOException.class)
                    .hasMessageStartingWith("cannot listen on")
                    .hasMessageEndingWith(": Address already in use");
        }
    }
}
