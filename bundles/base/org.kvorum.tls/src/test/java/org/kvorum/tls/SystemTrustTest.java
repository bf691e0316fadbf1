// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SystemTrustTest {
    @Test
    void trustsACertificateOnlyIfTheSystemHasIt(@TempDir Path directory) throws Exception {
        var file = SelfSigned.in(directory, List.of("localhost"), 1, InstantSource.system())
                .certificate();
        X509Certificate[] chain;
        try (var in = Files.newInputStream(Path.of(file))) {
            chain = new X509Certificate[] {
                (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in)
            };
        }
        var without = (X509TrustManager) SystemTrust.managers(Map.of())[0];
        var with = (X509TrustManager) SystemTrust.managers(Map.of("SSL_CERT_FILE", file))[0];

        assertThatThrownBy(() -> without.checkServerTrusted(chain, "ECDHE_ECDSA"))
                .isInstanceOf(CertificateException.class);
        with.checkServerTrusted(chain, "ECDHE_ECDSA");
        assertThat(with.getAcceptedIssuers()).contains(chain);
    }
}
