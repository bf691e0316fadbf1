// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.security.Principal;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SingleKeyManagerTest {
    @Test
    void theCertificateIsSentAlsoToThoseWhoDoNotKnowItsAuthority(@TempDir Path directory) throws Exception {
        var issued = TestCertificates.authority(directory, "ca").issue("member");
        var files = new TlsFiles(
                issued.certificateFile().toString(), issued.keyFile().toString(), "", "");
        var key = new SingleKeyManager(CertificateAndKey.of(files, FileContents.read(files.names())));
        Principal[] others = {new X500Principal("CN=other")};

        assertThat(key.getClientAliases(issued.key().getAlgorithm(), others)).hasSize(1);
        assertThat(key.getClientAliases("RSA", others)).isNull();
    }
}
