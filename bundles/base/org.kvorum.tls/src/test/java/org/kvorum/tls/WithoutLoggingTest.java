// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.security.Security;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** TLS for a client needs neither logging nor Netty. */
@Tag("full")
final class WithoutLoggingTest {
    /** Uses what a client needs. */
    public static final class Client implements Callable<Boolean> {
        @Override
        public Boolean call() throws Exception {
            var options = new ClientTlsOptions(
                    TlsFiles.NONE, "", false, CertificateCheck.NONE, TlsProtocols.DEFAULT, List.of("h2"));
            var unused = CertificatePool.ofSystem(Map.of());
            var unusedTls = new SocketTls(options, InstantSource.system());
            return true;
        }
    }

    @Test
    void aClientNeedsNeither() throws Exception {
        var urls = new ArrayList<URL>();
        for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.contains("slf4j") && !entry.contains("netty")) {
                urls.add(Path.of(entry).toUri().toURL());
            }
        }
        try (var loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertThatThrownBy(() -> loader.loadClass("org.slf4j.Logger")).isInstanceOf(ClassNotFoundException.class);
            var client = (Callable<?>)
                    loader.loadClass(Client.class.getName()).getConstructor().newInstance();
            assertThat(client.call()).isEqualTo(true);
        } finally {
            Security.removeProvider("KvorumCertificates");
        }
    }
}
