// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The default choice of the provider on ports that require certificates. */
final class ProviderChoiceTest {
    private static final String HOST = "127.0.0.1";
    private static final List<String> GRPC = List.of("h2");

    @TempDir
    private Path directory;

    private volatile Duration later = Duration.ZERO;
    private TlsFiles ordinary = TlsFiles.NONE;
    private TlsFiles unsupported = TlsFiles.NONE;

    @BeforeEach
    void certify() throws Exception {
        var authority = TestCertificates.authority(directory, "ca");
        var issued = authority.issue("alice", "localhost", HOST);
        var own = authority.issueP521("bob", "localhost", HOST);
        ordinary = new TlsFiles(
                issued.certificateFile().toString(),
                issued.keyFile().toString(),
                authority.file().toString(),
                "");
        unsupported = new TlsFiles(
                own.certificateFile().toString(),
                own.keyFile().toString(),
                authority.file().toString(),
                "");
    }

    private EchoServer server(TlsFiles files) throws IOException {
        var echo = new EchoServer(
                new ServerTlsOptions(files, true, CertificateCheck.NONE, TlsProtocols.DEFAULT, GRPC, TlsProvider.AUTO),
                () -> Instant.now().plus(later));
        echo.keepConnections();
        return echo;
    }

    private static ClientTls client(TlsFiles files, TlsProvider provider, List<String> protocols) throws IOException {
        return new ClientTls(
                new ClientTlsOptions(files, "", false, CertificateCheck.NONE, TlsProtocols.DEFAULT, protocols),
                provider,
                InstantSource.system());
    }

    @Test
    void membersUseBoringSslAsSoonAsTheyKnowEachOther() throws Exception {
        try (var echo = server(ordinary);
                var peer = client(ordinary, TlsProvider.AUTO, List.of())) {
            assertThat(echo.ask(peer)).isEqualTo("hello alice");
            assertThat(echo.usesBoringSsl()).containsExactlyInAnyOrder(true, false);
            assertThat(echo.ask(peer)).isEqualTo("hello alice");
            assertThat(echo.usesBoringSsl()).containsExactlyInAnyOrder(true, false, true, true);
        }
    }

    /** A resumed session would skip its checks, and make the server look up names on its event loop. */
    @ParameterizedTest
    @CsvSource({"TLS1.2, AUTO", "TLS1.3, AUTO", "TLS1.2, JDK", "TLS1.3, JDK"})
    void aMemberVerifiesTheServerOfEveryConnection(String version, TlsProvider provider) throws Exception {
        var checks = new AtomicInteger();
        var options = new ClientTlsOptions(
                ordinary,
                "",
                false,
                (certificate, address) -> checks.incrementAndGet(),
                new TlsProtocols(List.of(), version, version),
                List.of());
        var serving = new ServerTlsOptions(
                ordinary, true, CertificateCheck.NONE, TlsProtocols.DEFAULT, GRPC, TlsProvider.BORINGSSL);
        try (var echo = new EchoServer(serving);
                var peer = new ClientTls(options, provider, InstantSource.system())) {
            echo.keepConnections();
            for (int i = 1; i <= 5; i++) {
                assertThat(echo.ask(peer)).isEqualTo("hello alice");
                assertThat(checks).hasValue(i);
            }
        }
    }

    @Test
    void aSecondAttemptSucceedsAtAnyTimeIfBoringSslIsTriedFirst() throws Exception {
        var options = new ServerTlsOptions(
                ordinary, true, CertificateCheck.NONE, TlsProtocols.DEFAULT, GRPC, TlsProvider.BORINGSSL);
        try (var echo = new EchoServer(options, () -> Instant.now().plus(later));
                var hourly = client(unsupported, TlsProvider.JDK, GRPC)) {
            assertThatThrownBy(() -> echo.ask(hourly)).isInstanceOf(IOException.class);
            assertThat(echo.hasNotedFailure()).isTrue();

            later = Duration.ofHours(1);
            assertThat(echo.ask(hourly)).isEqualTo("hello bob");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noHandshakeOfAMemberFailsForItsCertificate(boolean ofServer) throws Exception {
        try (var echo = server(ofServer ? unsupported : ordinary);
                var usual = client(ordinary, TlsProvider.AUTO, List.of());
                var other = client(unsupported, TlsProvider.AUTO, List.of())) {
            for (int i = 0; i < 4; i++) {
                assertThat(echo.ask(usual)).isEqualTo("hello alice");
            }
            assertThat(echo.ask(other)).isEqualTo("hello bob");
        }
    }

    @Test
    void aHostWithManyGrpcConnectionsGetsBoringSslUntilItShowsAnotherCertificate() throws Exception {
        try (var echo = server(ordinary);
                var apiServer = client(ordinary, TlsProvider.JDK, GRPC);
                var curl = client(unsupported, TlsProvider.JDK, List.of("h2", "http/1.1"));
                var grpc = client(unsupported, TlsProvider.JDK, GRPC)) {
            for (int i = 0; i < 5; i++) {
                assertThat(echo.ask(apiServer)).isEqualTo("hello alice");
            }
            assertThat(echo.usesBoringSsl()).filteredOn(uses -> uses).hasSize(2);

            assertThat(echo.ask(curl)).isEqualTo("hello bob");
            assertThat(echo.ask(grpc)).isEqualTo("hello bob");
        }
    }

    @Test
    void aGrpcClientNeedsOneMoreAttemptIfTheGuessIsWrong() throws Exception {
        try (var echo = server(ordinary);
                var apiServer = client(ordinary, TlsProvider.JDK, GRPC);
                var grpc = client(unsupported, TlsProvider.JDK, GRPC)) {
            for (int i = 0; i < 3; i++) {
                echo.ask(apiServer);
            }
            assertThatThrownBy(() -> echo.ask(grpc)).isInstanceOf(IOException.class);

            echo.ask(apiServer);
            assertThat(echo.ask(grpc)).isEqualTo("hello bob");
            later = Duration.ofHours(1);
            assertThat(echo.ask(grpc)).isEqualTo("hello bob");
        }
    }

    @Test
    void aFailureWhoseCauseStaysUnknownIsForgotten() throws Exception {
        try (var echo = server(ordinary);
                var peer = client(ordinary, TlsProvider.AUTO, List.of());
                var distrustful =
                        client(new TlsFiles("", "", unsupported.certificate(), ""), TlsProvider.AUTO, List.of())) {
            assertThatThrownBy(() -> echo.ask(distrustful)).isInstanceOf(IOException.class);
            assertThat(echo.hasNotedFailure()).isTrue();

            later = Duration.ofMinutes(2);
            echo.ask(peer);
            assertThat(echo.usesBoringSsl()).containsExactlyInAnyOrder(true, false);
        }
    }

    @ParameterizedTest
    @CsvSource({"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256, false", "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305, true"})
    void onlyTheJdkServesACipherSuiteThatBoringSslLacks(String suite, boolean boringSsl) throws Exception {
        var protocols = new TlsProtocols(List.of(suite), "", "TLS1.2");
        try (var echo = new EchoServer(
                new ServerTlsOptions(ordinary, true, CertificateCheck.NONE, protocols, List.of(), TlsProvider.AUTO))) {
            echo.keepConnections();
            assertThat(echo.ask(new ClientTlsOptions(ordinary, "", false, CertificateCheck.NONE, protocols, List.of())))
                    .isEqualTo("hello alice");
            assertThat(echo.usesBoringSsl()).containsExactlyInAnyOrder(boringSsl, false);
        }
    }
}
