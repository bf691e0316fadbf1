// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.OpenSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.tls.TestCertificates.Issued;

@ParameterizedClass
@EnumSource(names = {"JDK", "BORINGSSL"})
final class ConnectionsTest {
    private final Instant past = Instant.now().minus(Duration.ofHours(1));

    @TempDir
    private Path directory;

    @Parameter
    private TlsProvider provider;

    private TestCertificates authority;
    private Issued server;

    @BeforeEach
    void certify() {
        authority = TestCertificates.authority(directory, "ca");
        server = authority.issue("server", "localhost", "127.0.0.1");
    }

    private static TlsFiles files(Issued own, Path authorities, String revocations) {
        return new TlsFiles(
                own.certificateFile().toString(), own.keyFile().toString(), authorities.toString(), revocations);
    }

    private ServerTlsOptions serving(TlsFiles files, CertificateCheck check) {
        return new ServerTlsOptions(files, false, check, TlsProtocols.DEFAULT, List.of(), provider);
    }

    private ServerTlsOptions open() {
        return serving(
                new TlsFiles(
                        server.certificateFile().toString(), server.keyFile().toString(), "", ""),
                CertificateCheck.NONE);
    }

    private ServerTlsOptions verifying(String revocations) {
        return serving(files(server, authority.file(), revocations), CertificateCheck.NONE);
    }

    private static ClientTlsOptions asking(TlsFiles files) {
        return new ClientTlsOptions(files, "", false, CertificateCheck.NONE, TlsProtocols.DEFAULT, List.of());
    }

    private ClientTlsOptions as(Issued client) {
        return asking(files(client, authority.file(), ""));
    }

    private ClientTlsOptions anonymous() {
        return asking(new TlsFiles("", "", authority.file().toString(), ""));
    }

    @Test
    @Tag("full")
    void closesAClientThatDoesNotReadWithoutAWarning() throws Exception {
        var output = new ByteArrayOutputStream();
        var handler = new StreamHandler(output, new SimpleFormatter());
        var netty = Logger.getLogger("io.netty.handler.ssl.SslHandler");
        netty.addHandler(handler);
        try (var echo = new EchoServer(open());
                var socket = authority.sockets(server).createSocket()) {
            socket.setReceiveBufferSize(4096);
            socket.connect(echo.address());
            socket.getOutputStream().write(new byte[32 << 20]);
            echo.closeConnections();
        } finally {
            netty.removeHandler(handler);
        }
        handler.flush();
        assertThat(output.toString(StandardCharsets.UTF_8)).isEmpty();
    }

    @Test
    void servesClientsWithoutACertificate() throws Exception {
        try (var echo = new EchoServer(open())) {
            assertThat(echo.ask(anonymous())).isEqualTo("hello nobody");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLS1.2", "TLS1.3"})
    void demandsACertificateFromTheAuthority(String version) throws Exception {
        var protocols = new TlsProtocols(List.of(), version, version);
        var files = files(server, authority.file(), "");
        var foreign = TestCertificates.authority(Files.createDirectory(directory.resolve("other")), "ca")
                .issue("alice");
        try (var echo = new EchoServer(
                new ServerTlsOptions(files, false, CertificateCheck.NONE, protocols, List.of(), provider))) {
            assertThat(echo.ask(as(authority.issue("alice")))).isEqualTo("hello alice");
            assertThatThrownBy(() -> echo.ask(anonymous())).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> echo.ask(as(foreign))).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> echo.ask(as(authority.issueUntil(past, "bob"))))
                    .isInstanceOf(IOException.class);
        }
    }

    /** The clients of Go and of the JDK do not miss a ticket that was promised. */
    @Test
    void sendsTheTicketOfTls12AndChecksItsClientAgain() throws Exception {
        var alice = authority.issue("alice");
        var client = (OpenSslContext) SslContextBuilder.forClient()
                .sslProvider(SslProvider.OPENSSL)
                .protocols("TLSv1.2")
                .keyManager(alice.certificateFile().toFile(), alice.keyFile().toFile())
                .trustManager(authority.file().toFile())
                .build();
        client.sessionContext().setTicketKeys();
        var welcome = new AtomicBoolean(true);
        try (var echo = new EchoServer(serving(files(server, authority.file(), ""), (certificate, host) -> {
            if (!welcome.get()) {
                throw new CertificateException("not any more");
            }
        }))) {
            Supplier<ChannelHandler> handler = () -> client.newHandler(
                    ByteBufAllocator.DEFAULT, "localhost", echo.address().getPort());
            assertThat(echo.ask(handler)).isEqualTo("hello alice");
            assertThat(echo.ask(handler)).isEqualTo("hello alice");
            welcome.set(false);
            assertThatThrownBy(() -> echo.ask(handler)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void refusesRevokedCertificatesAlsoByAnExpiredList() throws Exception {
        var alice = authority.issue("alice");
        var bob = authority.issue("bob");
        var list = authority.revoke("crl.pem", past, bob.certificate());
        try (var echo = new EchoServer(verifying(list.toString()))) {
            assertThat(echo.ask(as(alice))).isEqualTo("hello alice");
            assertThatThrownBy(() -> echo.ask(as(bob))).isInstanceOf(IOException.class);

            // The session of the first connection must not be of any use after this.
            authority.revoke("crl.pem", past, bob.certificate(), alice.certificate());
            assertThatThrownBy(() -> echo.ask(as(alice))).isInstanceOf(IOException.class);
        }
    }

    @Test
    void refusesCertificatesOfARevokedIntermediateAuthority() throws Exception {
        var intermediate = authority.intermediate("office");
        var alice = intermediate.issue("alice");
        var home = authority.intermediate("home");
        // It has the serial number of the revoked authority. As in etcd, the other issuer does not help.
        var carol = Stream.generate(() -> home.issue("carol"))
                .filter(issued -> issued.certificate()
                        .getSerialNumber()
                        .equals(intermediate.self().certificate().getSerialNumber()))
                .findFirst()
                .orElseThrow();
        var bob = home.issue("bob");
        var list = authority.revoke("crl.pem", past, intermediate.self().certificate());
        try (var echo = new EchoServer(verifying(list.toString()))) {
            assertThatThrownBy(() -> echo.ask(as(alice))).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> echo.ask(as(carol))).isInstanceOf(IOException.class);
            assertThat(echo.ask(as(bob))).isEqualTo("hello bob");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLS1.2", "TLS1.3"})
    @Tag("full")
    void verifiesEveryConnectionAlthoughTheClientWantsToResume(String version) throws Exception {
        var checks = new AtomicInteger();
        var protocols = new TlsProtocols(List.of(), version, version);
        var options = new ServerTlsOptions(
                files(server, authority.file(), ""),
                false,
                (certificate, address) -> checks.incrementAndGet(),
                protocols,
                List.of(),
                provider);
        var alice = files(authority.issue("alice"), authority.file(), "");
        // It keeps its sessions, because it verifies nothing.
        var resuming = new ClientTlsOptions(alice, "", true, CertificateCheck.NONE, protocols, List.of());
        try (var echo = new EchoServer(options);
                var client = new ClientTls(resuming, TlsProvider.AUTO, InstantSource.system())) {
            for (int i = 1; i <= 3; i++) {
                assertThat(echo.ask(client)).isEqualTo("hello alice");
                assertThat(checks).as(provider.name()).hasValue(i);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLS1.2", "TLS1.3"})
    @Tag("full")
    void everyKindOfClientVerifiesEveryConnection(String version) throws Exception {
        var checks = new AtomicInteger();
        var options = new ClientTlsOptions(
                new TlsFiles("", "", authority.file().toString(), ""),
                "",
                false,
                (certificate, address) -> checks.incrementAndGet(),
                new TlsProtocols(List.of(), version, version),
                List.of());
        var clock = InstantSource.system();
        var sockets = List.of(new SocketTls(options, clock), SocketTls.forApplication(options, List.of(), null, clock));
        try (var echo = new EchoServer(open());
                var member = new ClientTls(options, provider, clock)) {
            for (int i = 0; i < 3; i++) {
                assertThat(echo.ask(member)).isEqualTo("hello nobody");
                assertThat(checks.getAndSet(0)).isOne();
                for (var tls : sockets) {
                    var raw = new Socket(
                            echo.address().getAddress(), echo.address().getPort());
                    try (var secure = tls.handshake(raw, "localhost", "h2")) {
                        assertThat(secure.getRemoteSocketAddress()).isEqualTo(raw.getRemoteSocketAddress());
                        // The session ticket arrives before the response.
                        secure.getOutputStream().write(1);
                        assertThat(secure.getInputStream().read()).isOne();
                    }
                    assertThat(raw.isClosed()).isTrue();
                    assertThat(checks.getAndSet(0)).isOne();
                }
            }
        }
    }

    @Test
    void acceptsOnlyAllowedNames() throws Exception {
        var files = files(server, authority.file(), "");
        var alice = authority.issue("alice", "a.example.com");
        var bob = authority.issue("bob", "b.example.org");
        try (var byName = new EchoServer(serving(files, new AllowedNames(List.of("alice"), List.of())));
                var byHost = new EchoServer(serving(files, new AllowedNames(List.of(), List.of("a.example.com"))))) {
            for (var echo : List.of(byName, byHost)) {
                assertThat(echo.ask(as(alice))).isEqualTo("hello alice");
                assertThatThrownBy(() -> echo.ask(as(bob))).isInstanceOf(IOException.class);
            }
        }
    }

    @Test
    void namesOfServersFollowTheRulesOfGo() throws Exception {
        var compose = authority.issue("common", "kv_1", "*.my_net");
        try (var echo = new EchoServer(serving(files(compose, authority.file(), ""), CertificateCheck.NONE))) {
            var client = files(authority.issue("alice"), authority.file(), "");
            Function<String, ClientTlsOptions> named = name ->
                    new ClientTlsOptions(client, name, false, CertificateCheck.NONE, TlsProtocols.DEFAULT, List.of());
            for (var name : List.of("kv_1", "KV_1.", "kv_1:2379", "kv_2.my_net")) {
                assertThat(echo.ask(named.apply(name))).isEqualTo("hello alice");
            }
            for (var name : List.of("kv_2", "common", "a.b.my_net")) {
                assertThatThrownBy(() -> echo.ask(named.apply(name))).isInstanceOf(IOException.class);
            }
        }
    }

    @Test
    void clientVerifiesTheServer() throws Exception {
        var elsewhere = authority.issue("server", "elsewhere.example.com");
        try (var echo = new EchoServer(serving(files(elsewhere, authority.file(), ""), CertificateCheck.NONE))) {
            var client = files(authority.issue("alice"), authority.file(), "");
            assertThatThrownBy(() -> echo.ask(asking(client))).isInstanceOf(IOException.class);
            assertThat(echo.ask(new ClientTlsOptions(
                            client,
                            "elsewhere.example.com",
                            false,
                            CertificateCheck.NONE,
                            TlsProtocols.DEFAULT,
                            List.of())))
                    .isEqualTo("hello alice");
            assertThat(echo.ask(new ClientTlsOptions(
                            client, "", true, CertificateCheck.NONE, TlsProtocols.DEFAULT, List.of())))
                    .isEqualTo("hello alice");
        }
    }

    @Test
    void usesChangedFilesForTheNextHandshake() throws Exception {
        try (var echo = new EchoServer(verifying("")); ) {
            assertThat(echo.ask(as(authority.issue("alice")))).isEqualTo("hello alice");

            // A certificate without its key, and half a file: the old ones stay in use.
            var next = TestCertificates.authority(Files.createDirectory(directory.resolve("next")), "ca");
            var renewed = next.issue("server", "localhost");
            Files.copy(renewed.certificateFile(), server.certificateFile(), StandardCopyOption.REPLACE_EXISTING);
            assertThat(echo.ask(as(authority.issue("alice")))).isEqualTo("hello alice");
            var key = Files.readString(renewed.keyFile());
            Files.writeString(server.keyFile(), key.substring(0, key.length() / 2));
            assertThat(echo.ask(as(authority.issue("alice")))).isEqualTo("hello alice");

            Files.writeString(server.keyFile(), key);
            assertThatThrownBy(() -> echo.ask(as(authority.issue("alice")))).isInstanceOf(IOException.class);
            var both = authority.join("both.pem", authority.file(), next.file());
            assertThat(echo.ask(asking(files(authority.issue("alice"), both, ""))))
                    .isEqualTo("hello alice");

            // The authority of the clients.
            Files.copy(next.file(), authority.file(), StandardCopyOption.REPLACE_EXISTING);
            assertThatThrownBy(() -> echo.ask(asking(files(authority.issue("alice"), both, ""))))
                    .isInstanceOf(IOException.class);
            assertThat(echo.ask(asking(files(next.issue("bob"), both, "")))).isEqualTo("hello bob");
        }
    }

    @Test
    void clientUsesChangedFiles() throws Exception {
        var alice = authority.issue("alice");
        try (var echo = new EchoServer(verifying(""));
                var client = new ClientTls(as(alice), TlsProvider.AUTO, InstantSource.system())) {
            assertThat(echo.ask(client)).isEqualTo("hello alice");
            var bob = authority.issue("bob");
            Files.copy(bob.certificateFile(), alice.certificateFile(), StandardCopyOption.REPLACE_EXISTING);
            Files.copy(bob.keyFile(), alice.keyFile(), StandardCopyOption.REPLACE_EXISTING);
            assertThat(echo.ask(client)).isEqualTo("hello bob");
        }
    }

    @Test
    void answersRequestsWithoutTls() throws Exception {
        try (var echo = new EchoServer(open())) {
            assertThat(send(echo, "GET / HTTP/1.1\r\n\r\n"))
                    .startsWith("HTTP/1.0 400 Bad Request\r\n")
                    .endsWith("Client sent an HTTP request to an HTTPS server.\n");
            assertThat(send(echo, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")).isEmpty();
        }
    }

    private static String send(EchoServer echo, String text) throws IOException {
        try (var socket = new Socket(echo.address().getAddress(), echo.address().getPort())) {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void halfOpenHandshakesDelayNobody() throws Exception {
        var sockets = new ArrayList<Socket>();
        try (var echo = new EchoServer(open())) {
            for (int i = 0; i < 300; i++) {
                var socket =
                        new Socket(echo.address().getAddress(), echo.address().getPort());
                // The header of a handshake message that never follows.
                socket.getOutputStream().write(i % 2 == 0 ? new byte[] {22, 3, 1, 2, 0, 1} : new byte[0]);
                sockets.add(socket);
            }
            assertThat(echo.ask(anonymous())).isEqualTo("hello nobody");
        } finally {
            for (var socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void refusesToStartWithoutValidFiles() throws Exception {
        var other = authority.issue("other");
        assertThatThrownBy(() -> start(new TlsFiles("missing.pem", "missing.key", "", "")))
                .hasMessageMatching("open missing\\.(pem|key): no such file or directory");
        assertThatThrownBy(() -> start(new TlsFiles(server.certificateFile().toString(), "", "", "")))
                .hasMessageStartingWith("KeyFile and CertFile must both be present");
        assertThatThrownBy(() -> start(new TlsFiles(
                        server.certificateFile().toString(), other.keyFile().toString(), "", "")))
                .hasMessage("tls: private key does not match public key");
    }

    private void start(TlsFiles files) throws IOException {
        new ServerTls(serving(files, CertificateCheck.NONE), "test", InstantSource.system()).close();
    }

    @Test
    void knowsWhenTheCertificateEnds() throws Exception {
        try (var echo = new EchoServer(open())) {
            assertThat(echo.tls().remaining()).isBetween(Duration.ofHours(23), Duration.ofHours(24));
        }
    }

    @Test
    void negotiatesConfiguredCipherSuites() throws Exception {
        var suites = new TlsProtocols(
                List.of("TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305", "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"),
                "TLS1.2",
                "TLS1.2");
        assertThat(suites.suites())
                .contains("TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");
        var options =
                new ServerTlsOptions(open().files(), false, CertificateCheck.NONE, suites, List.of("h2"), provider);
        try (var echo = new EchoServer(options)) {
            assertThat(echo.ask(anonymous())).isEqualTo("hello nobody");
        }
    }
}
