// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.frames.Frames;
import org.kvorum.proto.etcdserverpb.KVGrpc;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.rpc.fake.FakeMember;
import org.kvorum.tls.TestCertificates;
import org.kvorum.tls.TestCertificates.Issued;

/** The client port over TLS. */
final class TlsTest {
    @TempDir
    private Path directory;

    private TestCertificates authority;

    @BeforeEach
    void createAuthority() {
        authority = TestCertificates.authority(directory, "ca");
    }

    private EdgeFixture serve(Map<String, String> settings) {
        return serve(new FakeMember(), settings);
    }

    private EdgeFixture serve(FakeMember member, Map<String, String> settings) {
        var server = authority.issue("server", "127.0.0.1", "localhost");
        var all = new HashMap<>(Map.of(
                "listen-client-urls", "https://127.0.0.1:0",
                "cert-file", server.certificateFile().toString(),
                "key-file", server.keyFile().toString()));
        all.putAll(settings);
        return new EdgeFixture(member, all);
    }

    private Map<String, String> demandingCertificates() {
        return Map.of(
                "client-cert-auth", "true", "trusted-ca-file", authority.file().toString());
    }

    private ManagedChannel channel(int port, Optional<Issued> own) throws IOException {
        var tls = GrpcSslContexts.forClient().trustManager(authority.file().toFile());
        own.ifPresent(issued -> tls.keyManager(
                issued.certificateFile().toFile(), issued.keyFile().toFile()));
        return NettyChannelBuilder.forAddress("127.0.0.1", port)
                .sslContext(tls.build())
                .build();
    }

    private static void range(ManagedChannel channel) {
        var unused = KVGrpc.newBlockingStub(channel)
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .build());
    }

    /**
     * Some balancers count a connection as ready after the TLS handshake, and the others after the server's settings.
     */
    @ParameterizedTest
    @ValueSource(strings = {"", "h2", "h2,http/1.1"})
    void aGrpcClientIsNotConnectedUntilTheMemberHasJoined(String offered) throws Exception {
        var member = new FakeMember();
        var joined = member.joinLater();
        var context = SSLContext.getInstance("TLS");
        context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        try (var edge = serve(member, Map.of());
                var socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", edge.port)) {
            var parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(offered.isEmpty() ? new String[0] : offered.split(","));
            socket.setSSLParameters(parameters);
            var secured = new AtomicBoolean();
            var settings = new FutureTask<>(() -> {
                socket.startHandshake();
                secured.set(true);
                socket.getOutputStream().write(Frames.PREFACE);
                socket.getOutputStream().write(new byte[] {0, 0, 0, Frames.SETTINGS, 0, 0, 0, 0, 0});
                return (int) socket.getInputStream().readNBytes(4)[3];
            });
            new Thread(settings).start();

            var livez = send(edge.port, "/livez", request -> {});
            assertThat(livez.statusCode()).isEqualTo(200);
            assertThat(livez.version()).isEqualTo(HttpClient.Version.HTTP_2);
            assertThatThrownBy(() -> settings.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            assertThat(secured.get() && !offered.contains("http/1.1")).isFalse();

            joined.complete(null);
            assertThat(settings.get()).isEqualTo(Frames.SETTINGS);
        }
    }

    @Test
    void servesGrpcAndHttpOnOnePort() throws Exception {
        try (var edge = serve(Map.of())) {
            var channel = channel(edge.port, Optional.empty());
            range(channel);
            channel.shutdownNow();
            var version = get(edge.port, Optional.empty());
            assertThat(version.statusCode()).isEqualTo(200);
            assertThat(version.version()).isEqualTo(HttpClient.Version.HTTP_2);
            assertThatThrownBy(() -> range(edge.channel)).isInstanceOf(StatusRuntimeException.class);
        }
    }

    @Test
    void servesPagesAndTheGatewayOverBothVersionsOfHttp() throws Exception {
        var body = BodyPublishers.ofString("{\"key\":\"YQ==\"}");
        try (var edge = serve(Map.of())) {
            for (var version : HttpClient.Version.values()) {
                var read = send(
                        edge.port,
                        "/v3/kv/range",
                        request -> request.version(version).POST(body));
                assertThat(read.version()).isEqualTo(version);
                assertThat(read.body()).startsWith("{\"header\":");
                assertThat(read.headers().firstValue("date")).isPresent();
                var moved = send(edge.port, "//version", request -> request.version(version));
                assertThat(moved.headers().firstValue("location")).contains("/version");
            }
            assertThat(send(edge.port, "/" + "x".repeat(9000), request -> {}).statusCode())
                    .isEqualTo(414);
        }
    }

    @Test
    void refusesClientsWithoutACertificate() throws Exception {
        try (var edge = serve(demandingCertificates())) {
            var alice = Optional.of(authority.issue("alice"));
            var known = channel(edge.port, alice);
            range(known);
            known.shutdownNow();
            var unknown = channel(edge.port, Optional.empty());
            assertThatThrownBy(() -> range(unknown)).isInstanceOf(StatusRuntimeException.class);
            unknown.shutdownNow();
            assertThat(get(edge.port, alice).statusCode()).isEqualTo(200);
            assertThatThrownBy(() -> get(edge.port, Optional.empty())).isInstanceOf(IOException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"https://127.0.0.1:%1$d,http://127.0.0.1:%1$d", "http://127.0.0.1:%1$d,https://127.0.0.1:%1$d"})
    void servesBothOnOnePortIfToldSo(String urls) throws Exception {
        try (var edge = serve(Map.of("listen-client-urls", urls.formatted(0)))) {
            assertThat(get(edge.port, Optional.empty()).statusCode()).isEqualTo(200);
            range(edge.channel);
        }
    }

    @Test
    void createsItsOwnCertificate() throws Exception {
        var settings = Map.of("cert-file", "", "key-file", "", "auto-tls", "true", "data-dir", directory.toString());
        try (var edge = serve(settings)) {
            var tls = GrpcSslContexts.forClient()
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .build();
            var channel = NettyChannelBuilder.forAddress("127.0.0.1", edge.port)
                    .sslContext(tls)
                    .build();
            range(channel);
            channel.shutdownNow();
        }
        assertThat(directory.resolve("fixtures/client/cert.pem")).isNotEmptyFile();
    }

    @Test
    void doesNotStartWithoutACertificate() {
        assertThatThrownBy(() -> serve(Map.of("cert-file", "", "key-file", "")))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessage("cannot listen on https://127.0.0.1:0: TLS requires a certificate: set --cert-file and"
                        + " --key-file, or --auto-tls");
        assertThatThrownBy(
                        () -> new EdgeFixture(new FakeMember(), Map.of("listen-metrics-urls", "https://127.0.0.1:0")))
                .hasMessageEndingWith(
                        "client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url");
        assertThatThrownBy(() -> serve(Map.of("cert-file", "absent.pem")))
                .hasMessage("cannot listen on https://127.0.0.1:0: open absent.pem: no such file or directory");
    }

    private HttpResponse<String> get(int port, Optional<Issued> own)
            throws IOException, InterruptedException, GeneralSecurityException {
        return send(port, "/version", own, request -> {});
    }

    private HttpResponse<String> send(int port, String path, Consumer<HttpRequest.Builder> change)
            throws IOException, InterruptedException, GeneralSecurityException {
        return send(port, path, Optional.empty(), change);
    }

    private HttpResponse<String> send(int port, String path, Optional<Issued> own, Consumer<HttpRequest.Builder> change)
            throws IOException, InterruptedException, GeneralSecurityException {
        var client = HttpClient.newBuilder().sslContext(context(own)).build();
        var request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path));
        change.accept(request);
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private SSLContext context(Optional<Issued> own) throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        store.setCertificateEntry("ca", authority.self().certificate());
        if (own.isPresent()) {
            var issued = own.get();
            store.setKeyEntry("own", issued.key(), new char[0], issued.chain().toArray(Certificate[]::new));
        }
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }
}
