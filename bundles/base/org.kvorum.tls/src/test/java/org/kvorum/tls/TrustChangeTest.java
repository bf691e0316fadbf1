// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What happens to open connections when the trusted files change, and which certificates count for the expiry. */
final class TrustChangeTest {
    @TempDir
    private Path directory;

    private static TlsFiles files(TestCertificates.Issued own, Path authorities, String revocations) {
        return new TlsFiles(
                own.certificateFile().toString(), own.keyFile().toString(), authorities.toString(), revocations);
    }

    private static ServerTlsOptions server(TlsFiles files) {
        return new ServerTlsOptions(
                files, true, CertificateCheck.NONE, TlsProtocols.DEFAULT, List.of(), TlsProvider.AUTO);
    }

    private static ClientTls client(TlsFiles files) throws IOException {
        var options = new ClientTlsOptions(files, "", false, CertificateCheck.NONE, TlsProtocols.DEFAULT, List.of());
        return new ClientTls(options, TlsProvider.AUTO, InstantSource.system());
    }

    private static void awaitEnds(EchoServer echo, int ends) {
        while (echo.openEnds() > ends) {
            LockSupport.parkNanos(20_000_000);
        }
    }

    @Test
    void aServerClosesOnlyTheConnectionsThatNoLongerVerify() throws Exception {
        var kept = TestCertificates.authority(directory, "kept");
        var removed = TestCertificates.authority(directory, "removed");
        var trusted = kept.join("trusted.pem", kept.file(), removed.file());
        var later = Instant.now().plus(Duration.ofDays(1));
        var list = kept.revoke("list.crl", later);
        var revoked = kept.issue("revoked");
        var expiring = kept.issueUntil(Instant.now().plus(Duration.ofHours(1)), "expiring");
        var hours = new AtomicInteger();
        InstantSource clock = () -> Instant.now().plus(Duration.ofHours(hours.get()));
        try (var echo =
                new EchoServer(server(files(kept.issue("server", "localhost"), trusted, list.toString())), clock)) {
            echo.keepConnections();
            for (var own : List.of(expiring, revoked, removed.issue("former"))) {
                try (var client = client(files(own, kept.file(), ""))) {
                    echo.ask(client);
                }
            }
            hours.set(2);

            kept.issue("server", "localhost");
            kept.join("trusted.pem", kept.file());
            awaitEnds(echo, 4);
            assertThat(echo.openEnds()).isEqualTo(4);
            kept.revoke("list.crl", later, revoked.certificate());
            awaitEnds(echo, 2);

            assertThat(echo.openEnds()).isEqualTo(2);
        }
    }

    @Test
    void aClientClosesItsConnectionToAServerOfARemovedAuthority() throws Exception {
        var removed = TestCertificates.authority(directory, "removed");
        var next = TestCertificates.authority(directory, "next");
        var trusted = next.join("trusted.pem", next.file(), removed.file());
        try (var echo = new EchoServer(server(files(removed.issue("server", "localhost"), next.file(), "")));
                var client = client(files(next.issue("client"), trusted, ""))) {
            echo.keepConnections();
            assertThat(echo.ask(client)).isEqualTo("hello client");

            next.join("trusted.pem", next.file());

            awaitEnds(echo, 0);
        }
    }

    @Test
    void theExpiryCoversTheChainAndTheTrustedFile() throws Exception {
        var year = Instant.now().plus(Duration.ofDays(365));
        var lasting = TestCertificates.authorityUntil(year, directory, "lasting");
        var brief = TestCertificates.authority(directory, "brief");
        var own = lasting.issueUntil(year, "own");

        assertThat(remaining(files(own, lasting.file(), ""))).isGreaterThan(Duration.ofDays(300));
        assertThat(remaining(files(own, lasting.join("both.pem", lasting.file(), brief.file()), "")))
                .isLessThan(Duration.ofDays(1));
        assertThat(remaining(files(lasting.intermediate("middle").issueUntil(year, "below"), lasting.file(), "")))
                .isLessThan(Duration.ofDays(1));
    }

    private static Duration remaining(TlsFiles files) throws IOException {
        try (var tls = new ServerTls(server(files), "test", InstantSource.system())) {
            return tls.remaining();
        }
    }
}
