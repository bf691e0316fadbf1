// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.client.KvorumClient;

/** Uses a new JVM, because the shared threads of the JDK keep the class loader that has started them. */
@Tag("full")
class RedeploymentTest {
    @Test
    void theClassLoaderOfAClosedServerIsCollected(@TempDir Path directory) throws Exception {
        var log = directory.resolve("log");
        var process = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:SoftRefLRUPolicyMSPerMB=0",
                        "-Dio.netty.jfr.enabled=false",
                        "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                        "-cp",
                        ManagementFactory.getRuntimeMXBean().getClassPath(),
                        Container.class.getName(),
                        directory.resolve("data").toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Deploys the application, and fails unless its class loader is collected. */
    public static final class Container {
        private Container() {}

        public static void main(String[] arguments) throws Exception {

            var loader = new WeakReference<>(deploy(arguments[0]));
            for (int round = 0; !loader.refersTo(null); round++) {
                if (round == 300) {
                    throw new AssertionError("still reachable; threads: "
                            + Thread.getAllStackTraces().keySet());
                }
                System.gc();
                LockSupport.parkNanos(200_000_000);
            }
        }

        private static ClassLoader deploy(String directory) throws Exception {
            var urls = new ArrayList<URL>();
            for (var entry : ManagementFactory.getRuntimeMXBean().getClassPath().split(File.pathSeparator, -1)) {
                urls.add(Path.of(entry).toUri().toURL());
            }
            try (var loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
                Thread.currentThread().setContextClassLoader(loader);
                loader.loadClass(Application.class.getName())
                        .getMethod("run", String.class)
                        .invoke(null, directory);
                Thread.currentThread().setContextClassLoader(null);
                return loader;
            }
        }
    }

    /** Uses a server with both kinds of client. */
    public static final class Application {
        private Application() {}

        public static void run(String directory) throws InterruptedException {
            try (var server = KvorumServer.start(
                            KvorumConfig.in(Path.of(directory)).peerUrls("http://127.0.0.1:0"));
                    var remote = KvorumClient.builder()
                            .endpoints(server.clientEndpoint().toString())
                            .connect();
                    var local = server.client()) {
                remote.sync().put("key", "value");
                local.sync().lock("local").close();
            }
        }
    }
}
