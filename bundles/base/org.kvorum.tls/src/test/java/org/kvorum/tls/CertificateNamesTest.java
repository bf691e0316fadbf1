// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateNamesTest {
    @TempDir
    private Path directory;

    @Test
    void comparesHostsAsGoDoes() {
        var certificate = TestCertificates.authority(directory, "ca")
                .issue("name", "a.example.com", "*.example.org", "10.0.0.1", "::1")
                .certificate();

        assertThat(CertificateNames.commonName(certificate)).isEqualTo("name");
        assertThat(List.of("a.example.com", "A.Example.com.", "b.example.org", "10.0.0.1", "::1", "[0:0::1]"))
                .allMatch(host -> CertificateNames.isValidFor(certificate, host));
        assertThat(List.of("name", "", "example.org", "c.b.example.org", "b.example.com", "10.0.0.2", "::2"))
                .noneMatch(host -> CertificateNames.isValidFor(certificate, host));
    }

    @Test
    void makesACertificateOnce() throws Exception {
        var clock = InstantSource.fixed(Instant.now().truncatedTo(ChronoUnit.SECONDS));
        var made = SelfSigned.in(directory.resolve("fixtures/client"), List.of("localhost", "127.0.0.1"), 2, clock);
        var again = SelfSigned.in(directory.resolve("fixtures/client"), List.of("elsewhere"), 1, clock);

        assertThat(again).isEqualTo(made);
        var certificate = Pem.certificates(Files.readAllBytes(directory.resolve("fixtures/client/cert.pem")))
                .get(0);
        assertThat(certificate.getSubjectX500Principal().getName()).isEqualTo("O=etcd");
        assertThat(certificate.getNotAfter().toInstant())
                .isEqualTo(clock.instant().plus(730, ChronoUnit.DAYS));
        assertThat(CertificateNames.isValidFor(certificate, "localhost")).isTrue();
        assertThat(CertificateNames.isValidFor(certificate, "127.0.0.1")).isTrue();
        var options = new ServerTlsOptions(
                made, false, CertificateCheck.NONE, TlsProtocols.DEFAULT, List.of(), TlsProvider.AUTO);
        try (var echo = new EchoServer(options)) {
            assertThat(echo.ask(new ClientTlsOptions(
                            new TlsFiles("", "", made.certificate(), ""),
                            "",
                            false,
                            CertificateCheck.NONE,
                            TlsProtocols.DEFAULT,
                            List.of())))
                    .isEqualTo("hello nobody");
        }
    }
}
