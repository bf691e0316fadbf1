// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.SavedTexts;

/** Certificates, keys and revocation lists, as editors save them and as {@code cat} joins them. */
final class SavedPemTest {
    @TempDir
    Path directory;

    @Test
    void noFormOfACertificateOrAKeyIsMisread() throws Exception {
        var own = TestCertificates.authority(directory, "ca").issue("a", "127.0.0.1");
        var files = new TlsFiles("a.crt", "a.key", "", "");
        var certificate = Files.readAllBytes(own.certificateFile());
        var key = Files.readAllBytes(own.keyFile());

        SavedTexts.check(
                "a.crt",
                Files.readString(own.certificateFile()),
                content -> CertificateAndKey.of(files, contents(Map.of("a.crt", content, "a.key", key))));
        SavedTexts.check(
                "a.key",
                Files.readString(own.keyFile()),
                content -> CertificateAndKey.of(files, contents(Map.of("a.crt", certificate, "a.key", content))));
    }

    @Test
    void noAuthorityIsIgnoredWithoutAReason() throws Exception {
        var text = Files.readString(TestCertificates.authority(directory, "ca").file());
        SavedTexts.Reader joined = content -> {
            var both = join(content, content);
            int count = Pem.authorities(both).size();
            assertThat(Pem.ignored(both).isPresent()).isEqualTo(count < 2);
            if (count < 2) {
                throw new IOException("ca.crt: " + Pem.ignored(both).orElseThrow());
            }
            return count;
        };

        SavedTexts.check("ca.crt", text, joined);
        assertThat(Pem.ignored(text.replaceAll("(?m)^", "# ").getBytes(StandardCharsets.UTF_8)))
                .isEmpty();
    }

    @Test
    void noRevocationListIsSkipped() throws Exception {
        var authority = TestCertificates.authority(directory, "ca");
        var first = Files.readAllBytes(authority.revoke(
                "1", Instant.EPOCH.plusSeconds(1 << 30), authority.issue("a").certificate()));
        var second = Files.readString(authority.revoke(
                "2", Instant.EPOCH.plusSeconds(1 << 30), authority.issue("b").certificate()));

        SavedTexts.check("crl", second, content -> Revocations.of("crl", contents(Map.of("crl", content))));
        SavedTexts.check(
                "crl", second, content -> Revocations.of("crl", contents(Map.of("crl", join(first, content)))));
        SavedTexts.check(
                "crl", second, content -> Revocations.of("crl", contents(Map.of("crl", join(content, first)))));
    }

    private static byte[] join(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }

    private static FileContents contents(Map<String, byte[]> files) {
        var bytes = new HashMap<String, ByteBuffer>();
        files.forEach((name, content) -> bytes.put(name, ByteBuffer.wrap(content)));
        return new FileContents(bytes, Map.of());
    }
}
