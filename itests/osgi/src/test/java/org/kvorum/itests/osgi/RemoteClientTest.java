// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client in a framework that has neither a member nor Netty. */
@Tag("full")
final class RemoteClientTest {
    private static final String KEY_VALUE = "org.kvorum.api.client.KvClient";

    /** The bundles of Karaf's feature {@code kvorum-client}, and what Karaf has itself. */
    private static final String NEEDED =
            "org.kvorum.(api.client|bytes|client|command|concurrent|frames|text|tls|logging)"
                    + "|slf4j.api|org.apache.felix.scr|org.osgi..*";

    @TempDir
    private Path directory;

    @Test
    void aConfigurationRegistersWorkingServices() throws Exception {
        var others =
                Distribution.bundles().stream().map(Distribution::symbolicName).filter(name -> !name.matches(NEEDED));
        try (var member = KvorumFramework.start(Seat.free(directory, "m")).awaitReady();
                var application = KvorumFramework.start(Seat.free(directory, "app"), others.toArray(String[]::new))) {
            var file = Files.createDirectories(application.configurations()).resolve("org.kvorum.client-a.cfg");
            Files.writeString(
                    file, "name=a\ntimeout=3m\nendpoints=" + member.seat().clientUrl() + "\n");
            for (var jar : Distribution.platform()) {
                if (Distribution.symbolicName(jar).matches("org.apache.felix.(configadmin|fileinstall)")) {
                    application.install(jar).start();
                }
            }

            assertThat(application.awaitService(KEY_VALUE, KvorumFramework.TIMEOUT))
                    .isTrue();
            var reference = application.context().getAllServiceReferences(KEY_VALUE, "(kvorum.client=a)")[0];
            var keys = application.context().getService(reference);
            var type = application.bundle("org.kvorum.api.client").loadClass(KEY_VALUE);
            var put = type.getMethod("put", String.class, String.class).invoke(keys, "greeting", "hello");

            assertThat((CompletableFuture<?>) put).succeedsWithin(KvorumFramework.TIMEOUT);
            try (var reader = new EtcdClient(member.seat().clientUrl())) {
                assertThat(reader.value("greeting")).contains("hello");
            }
        }
    }
}
