// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.TimeZone;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.logging.Logger;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.client.KvorumClient;
import org.kvorum.client.recipe.ServiceDiscovery;
import org.kvorum.tls.TestCertificates;

/** The client needs only its own few jars, also with TLS, and does not depend on or change the state of the JVM. */
@Tag("full")
final class LightTest {
    /** Writes a key, and prints the global state if that has changed it. */
    public static final class Program {
        private Program() {}

        public static void main(String[] words) throws Exception {
            var before = globalState();
            var builder = KvorumClient.builder()
                    .endpoints(words[0])
                    .trustedCa(Path.of(words[1]))
                    .timeout(Duration.ZERO);
            try (var client =
                    builder.certificate(Path.of(words[2]), Path.of(words[3])).connect()) {
                ServiceDiscovery.register(client, "web", "here:80", Duration.ofMinutes(5))
                        .join();
            }
            if (!globalState().equals(before)) {
                System.out.println(before + "\n" + globalState());
            }
        }

        private static List<Object> globalState() throws Exception {
            // The JDK itself sets the property user.timezone when it first needs it.
            var zone = TimeZone.getDefault();
            return List.of(
                    zone,
                    SSLContext.getDefault(),
                    List.of(Security.getProviders()).toString(),
                    new HashMap<>(System.getProperties()),
                    String.valueOf(Security.getProperty("networkaddress.cache.ttl")),
                    String.valueOf(Thread.getDefaultUncaughtExceptionHandler()));
        }
    }

    /** Has a logger that throws, as one with the wrong version of its library does, and listeners that throw. */
    public static final class BrokenLogger {
        private static final Logger LOGGER = Logger.getLogger("org.kvorum.client");

        private BrokenLogger() {}

        public static void main(String[] words) throws Exception {
            LOGGER.setFilter(record -> {
                throw new NoSuchMethodError("broken logger");
            });
            try (var client = KvorumClient.builder()
                    .endpoints(words[0])
                    .timeout(Duration.ZERO)
                    .connect()) {
                var values = new LinkedBlockingQueue<String>();
                client.watch().watch(WatchRequest.key("k"), (revision, events) -> {
                    values.add(events.get(0).entry().text());
                    throw new AssertionError("broken listener");
                });
                client.sync().put("k", "1");
                long last = client.sync().put("k", "2").revision();
                System.out.println("values " + values.take() + values.take());

                client.keyValue().compact(last, true).join();
                var late = client.watch().watch(WatchRequest.key("k").from(1), (revision, events) -> {});
                System.out.println("ended with " + late.ended().get().code());
            }
        }
    }

    @Test
    void runsWithoutNettyAndProtobuf(@TempDir Path directory) throws Exception {
        var jars = ClientJvm.jars();
        var authority = TestCertificates.authority(directory, "ca");
        var issued = authority.issue("both", "127.0.0.1");
        try (var server = new Server(
                false,
                directory,
                "https://127.0.0.1:PORT",
                "cert-file",
                issued.certificateFile(),
                "key-file",
                issued.keyFile(),
                "trusted-ca-file",
                authority.file())) {
            assertThat(ClientJvm.run(
                            List.of(),
                            Program.class,
                            server.url(),
                            authority.file(),
                            issued.certificateFile(),
                            issued.keyFile()))
                    .isEmpty();
            assertThat(server.embedded().client().keyValue().get("web/here:80").join())
                    .isPresent();
        }
        var module =
                Files.writeString(directory.resolve("module-info.java"), "module app { requires org.kvorum.client; }");
        assertThat(javax.tools.ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-p", String.join(File.pathSeparator, jars), module.toString()))
                .isZero();
        assertThat(jars).hasSize(8);
        assertThat(jars.stream().mapToLong(jar -> new File(jar).length()).sum()).isLessThan(2_500_000);
    }

    @Test
    void aBrokenLoggerStopsNoWatchAndHidesNoError(@TempDir Path directory) throws Exception {
        try (var server = new Server(false, directory, "http://127.0.0.1:PORT")) {
            assertThat(ClientJvm.run(List.of(), BrokenLogger.class, server.url()))
                    .contains("values 12", "ended with COMPACTED", "broken logger", "broken listener");
        }
    }
}
