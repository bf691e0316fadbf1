// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.itests.support.Await.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.itests.support.FaultProxy;
import org.kvorum.metrics.SeriesRegistry;
import org.kvorum.raft.Message;
import org.kvorum.tls.TestCertificates;
import org.kvorum.tls.TestCertificates.Issued;

/** Members that are connected over TLS. */
final class TlsTest {
    @TempDir
    private Path directory;

    private TestCertificates authority;

    @BeforeEach
    void createAuthority() {
        authority = TestCertificates.authority(directory, "ca");
    }

    private Map<String, String> files(Issued own) {
        return new HashMap<>(Map.of(
                "peer-cert-file", own.certificateFile().toString(),
                "peer-key-file", own.keyFile().toString(),
                "peer-trusted-ca-file", authority.file().toString()));
    }

    private Node node(long id, String name, String... hosts) throws IOException {
        return Node.secured(id, directory, files(authority.issue(name, hosts)));
    }

    @Test
    void membersWithCertificatesOfTheSameAuthorityReachEachOther() throws Exception {
        try (var a = node(0xa, "a", "127.0.0.1");
                var b = node(0xb, "b", "127.0.0.1", "localhost")) {
            Node.connect(a, b);
            a.reach(b);
            b.reach(a);
            await("streams", () -> a.isActive(b) && b.isActive(a));
        }
    }

    @Test
    void noMessageIsLostWhileTheAuthorityIsReplaced() throws Exception {
        var next = TestCertificates.authority(directory, "next");
        var trusted = authority.join("trusted.pem", authority.file(), next.file());
        var toA = new ConcurrentLinkedQueue<Socket>();
        var toB = new ConcurrentLinkedQueue<Socket>();
        try (var a = patient(0xa, "a", trusted);
                var b = patient(0xb, "b", trusted);
                var beforeA = proxy(a, toA);
                var beforeB = proxy(b, toB)) {
            a.transport.addPeer(b.id, List.of(beforeB.url().replace("http:", "https:")));
            b.transport.addPeer(a.id, List.of(beforeA.url().replace("http:", "https:")));
            // two streams, and a connection for requests
            await("connections", () -> toA.size() >= 3 && toB.size() >= 3 && a.isActive(b) && b.isActive(a));
            exchange(a, b);
            var since = List.of(a.transport.activeSinceNanos(b.id), b.transport.activeSinceNanos(a.id));

            var old = List.copyOf(toB);
            next.issue("a", "127.0.0.1");
            exchangeUntilClosed(a, b, old);
            old = List.copyOf(toA);
            var withOldCertificateOfB = List.copyOf(toB);
            next.issue("b", "127.0.0.1");
            exchangeUntilClosed(a, b, old);
            Files.move(authority.join("new.pem", next.file()), trusted, StandardCopyOption.ATOMIC_MOVE);
            exchangeUntilClosed(a, b, withOldCertificateOfB);

            assertThat(List.of(a, b))
                    .allSatisfy(node -> assertThat(node.failures).isEmpty());
            assertThat(List.of(a.transport.activeSinceNanos(b.id), b.transport.activeSinceNanos(a.id)))
                    .isEqualTo(since);
        }
    }

    @Test
    @Tag("full")
    void aPeerThatIsNoLongerTrustedIsCutOff() throws Exception {
        var trusted = authority.join("trusted.pem", authority.file());
        var toB = new ConcurrentLinkedQueue<Socket>();
        try (var a = patient(0xa, "a", trusted);
                var b = patient(0xb, "b", authority.file());
                var beforeB = proxy(b, toB)) {
            a.transport.addPeer(b.id, List.of(beforeB.url().replace("http:", "https:")));
            b.transport.addPeer(a.id, List.of(a.url()));
            await("connections", () -> toB.size() >= 3 && a.isActive(b) && b.isActive(a));
            var old = List.copyOf(toB);

            var next = TestCertificates.authority(directory, "next");
            Files.move(authority.join("new.pem", next.file()), trusted, StandardCopyOption.ATOMIC_MOVE);

            await("the end", () -> old.stream().allMatch(Socket::isClosed) && !a.isActive(b));
        }
    }

    private Node patient(long id, String name, Path trusted) throws IOException {
        var settings = files(authority.issue(name, "127.0.0.1"));
        settings.put("peer-trusted-ca-file", trusted.toString());
        return Node.secured(id, directory, settings, Metrics.none(), Duration.ofMinutes(2));
    }

    private static FaultProxy proxy(Node to, Queue<Socket> accepted) throws IOException {
        return new FaultProxy(FaultProxy.loopback(0), 0, connection -> {
            connection.connect(FaultProxy.loopback(to.port()));
            accepted.add(connection.client);
            connection.forward((piece, length) -> {});
        });
    }

    private static void exchangeUntilClosed(Node a, Node b, List<Socket> connections) {
        await("new connections", () -> {
            exchange(a, b);
            return connections.stream().allMatch(Socket::isClosed);
        });
    }

    /** Sends messages in both directions, and waits for all of them. */
    private static void exchange(Node a, Node b) {
        int expected = a.received.get() + b.received.get() + 40;
        for (int i = 0; i < 20; i++) {
            a.heartbeat(b, i);
            b.heartbeat(a, i);
        }
        await("all messages", () -> a.received.get() + b.received.get() == expected);
    }

    @Test
    void requestsThatTimeOutDuringTheHandshakeShareOneConnection() throws Exception {
        try (var a = node(0xa, "a", "127.0.0.1");
                var b = node(0xb, "b", "127.0.0.1");
                var proxy = FaultProxy.to(b.port())) {
            var urls = List.of(proxy.url().replace("http:", "https:"));
            var client = a.transport.client();
            proxy.stall();
            assertThatThrownBy(client.version(urls, Duration.ofMillis(1)).toCompletableFuture()::get);
            await("the connection", () -> proxy.accepted() == 1);
            for (int i = 0; i < 10; i++) {
                assertThatThrownBy(client.version(urls, Duration.ofMillis(20)).toCompletableFuture()::get);
            }

            // The second request may have come before the first connection was open.
            assertThat(proxy.accepted()).isLessThanOrEqualTo(2);
            proxy.heal();
            await(
                    "a response",
                    () -> client.version(urls, Duration.ofMinutes(1))
                            .handle((versions, failure) -> failure == null)
                            .toCompletableFuture()
                            .get());
        }
    }

    @Test
    @Tag("full")
    void noConnectionIsClosedBeforeTheTimeoutOfItsHandshake() throws Exception {
        var firstClose = new CompletableFuture<Long>();
        try (var a = node(0xa, "a", "127.0.0.1");
                var silent = new FaultProxy(FaultProxy.loopback(0), 0, connection -> {
                    try {
                        connection.client.getInputStream().readAllBytes();
                    } finally {
                        firstClose.complete(System.nanoTime());
                    }
                })) {
            long start = System.nanoTime();
            a.transport.addPeer(0xb, List.of(silent.url().replace("http:", "https:")));
            a.transport.send(List.of(new Message.Heartbeat(0xb, 0xa, 1, 1, Bytes.EMPTY)));

            assertThat(Duration.ofNanos(firstClose.get() - start)).isGreaterThan(Node.TIMEOUT.multipliedBy(4));
        }
    }

    @Test
    void aMemberOfAnotherAuthorityIsRefused() throws Exception {
        var foreign = TestCertificates.authority(Files.createDirectory(directory.resolve("other")), "ca");
        var settings = files(foreign.issue("b", "127.0.0.1"));
        try (var a = node(0xa, "a", "127.0.0.1");
                var b = Node.secured(0xb, directory, settings)) {
            Node.connect(a, b);
            for (int i = 0; i < 20; i++) {
                a.heartbeat(b, i);
                b.heartbeat(a, i);
            }
            await("both have tried", () -> a.failures.size() >= 20 && b.failures.size() >= 20);
            assertThat(a.messages).isEmpty();
            assertThat(b.messages).isEmpty();
        }
    }

    @Test
    void aCertificateCountsOnlyFromItsAddress() throws Exception {
        // A can connect to B, but B accepts no connection from an address that the certificate does not contain.
        try (var a = node(0xa, "a", "192.0.2.1");
                var b = node(0xb, "b", "127.0.0.1")) {
            Node.connect(a, b);
            a.heartbeat(b, 1);
            await("A has tried", () -> !a.failures.isEmpty());
            assertThat(b.messages).isEmpty();
        }
    }

    @Test
    void membersCreateTheirOwnCertificates() throws Exception {
        var settings = Map.of("peer-auto-tls", "true");
        try (var a = Node.secured(0xa, directory, settings);
                var b = Node.secured(0xb, directory, settings)) {
            Node.connect(a, b);
            a.reach(b);
            b.reach(a);
        }
        assertThat(directory.resolve("a/fixtures/peer/cert.pem")).isNotEmptyFile();
    }

    @Test
    void aMetricShowsWhenTheCertificateEndsAlsoWithoutNewConnections() throws Exception {
        var metrics = new SeriesRegistry(new SystemEnvironment());
        var settings = files(authority.issueUntil(Instant.now().plus(Duration.ofHours(2)), "a", "127.0.0.1"));
        try (var a = Node.secured(0xa, directory, settings, metrics)) {
            assertThat(hoursLeft(metrics)).isEqualTo(1);
            authority.issueUntil(Instant.now().plus(Duration.ofHours(9)), "a", "127.0.0.1");
            await("the new file counts", () -> hoursLeft(metrics) == 8);
            assertThat(a.failures).isEmpty();
        }
    }

    private static long hoursLeft(SeriesRegistry metrics) {
        return metrics.page(null)
                .body()
                .toStringUtf8()
                .lines()
                .filter(line -> line.startsWith("kvorum_tls_certificate_expiry_seconds{endpoint=\"peer\"}"))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.indexOf(' '))) / 3600)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void garbageDoesNotEndTheMember() throws Exception {
        try (var a = node(0xa, "a", "127.0.0.1");
                var b = node(0xb, "b", "127.0.0.1")) {
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), a.port())) {
                socket.getOutputStream().write(new byte[] {22, 3, 3, 0, 1, 9, 9, 9, 9, 9, 9, 9});
                assertThat(socket.getInputStream().readAllBytes()).isNotNull();
            }
            Node.connect(a, b);
            a.reach(b);
        }
    }

    @Test
    void aMissingFileStopsTheStart() {
        var settings = Map.of("peer-cert-file", "absent.pem", "peer-key-file", "absent.key");
        assertThatThrownBy(() -> Node.secured(0xa, directory, settings))
                .isInstanceOf(IOException.class)
                .hasMessage("open absent.key: no such file or directory");
        assertThatThrownBy(() -> Node.secured(0xa, directory, Map.of()))
                .hasMessage("it requires a certificate: set --peer-cert-file and --peer-key-file, or --peer-auto-tls");
    }
}
