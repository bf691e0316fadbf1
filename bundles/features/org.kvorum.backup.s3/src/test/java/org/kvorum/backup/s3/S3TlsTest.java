// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.spi.backup.ObjectStore;
import org.kvorum.tls.TestCertificates;

/** A store with a certificate from a private CA. It never reads the object {@code stalled}. */
final class S3TlsTest {
    /** More than the buffers of two sockets hold. */
    private static final byte[] LARGE = new byte[8 << 20];

    private final Path directory;
    private final Path ca;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpsServer server =
            HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final CompletableFuture<Boolean> stalled = new CompletableFuture<>();
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();

    S3TlsTest(@TempDir Path directory) throws IOException, GeneralSecurityException {
        this.directory = directory;
        var authority = TestCertificates.authority(directory, "ca");
        this.ca = authority.file();
        server.setHttpsConfigurator(new HttpsConfigurator(context(authority.issue("store", "s3.test"))));
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            try (exchange) {
                if (exchange.getRequestURI().getPath().endsWith("stalled")) {
                    stalled.complete(true);
                    over.join();
                }
                exchange.getRequestBody().readAllBytes();
                exchange.getResponseHeaders().add("ETag", "\"tag\"");
                exchange.sendResponseHeaders(200, -1);
            }
        });
        server.start();
    }

    private static SSLContext context(TestCertificates.Issued own) throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("own", own.key(), new char[0], own.chain().toArray(Certificate[]::new));
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    @BeforeAll
    static void giveCredentials() {
        S3RequestsTest.giveCredentials();
    }

    @AfterEach
    void stop() {
        over.complete(true);
        server.stop(0);
        threads.shutdownNow();
    }

    /** AWS SDKs and Tools Reference Guide, "General configuration settings". */
    @Test
    void trustsOnlyTheCasOfTheBundleAndChecksTheName() throws IOException {
        var other = TestCertificates.authority(directory, "other").file();
        var both = Files.writeString(
                directory.resolve("both.pem"), "# other\n" + Files.readString(other) + "# ca\n" + Files.readString(ca));
        put("s3.test", both.toString());

        assertThatThrownBy(() -> put("s3.test", "")).hasMessageContainingAll("unknown CA", "AWS_CA_BUNDLE");
        assertThatThrownBy(() -> put("s3.test", other.toString())).hasMessageContaining("unknown CA");
        assertThatThrownBy(() -> put("localhost", ca.toString())).hasMessageContaining("doesn't match");
    }

    @Test
    void aBundleWithoutCertificatesIsAnError() throws IOException {
        Files.createFile(directory.resolve("empty"));
        Files.writeString(directory.resolve("text"), "text");
        for (var name : new String[] {"missing", "empty", "text"}) {
            var file = directory.resolve(name).toString();
            assertThatThrownBy(() -> put("s3.test", file))
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll("AWS_CA_BUNDLE", file);
        }
    }

    @Test
    void aStalledUploadTimesOut() throws IOException {
        var timeouts = new Bucket.Timeouts(Duration.ofHours(1), Duration.ofSeconds(1), Duration.ofHours(1));
        try (var store = open("s3.test", ca.toString(), timeouts)) {
            // On a busy machine, the time can be over before the upload has begun.
            while (!stalled.isDone()) {
                assertThatThrownBy(() -> store.put("stalled", out -> out.write(LARGE)))
                        .hasMessageContaining("timeout");
            }
        }
    }

    @Test
    void closingEndsAStalledUpload() throws IOException {
        var hour = Duration.ofHours(1);
        try (var store = open("s3.test", ca.toString(), new Bucket.Timeouts(hour, hour, hour))) {
            var closed = stalled.thenRun(store::close);
            assertThatThrownBy(() -> store.put("stalled", out -> out.write(LARGE)))
                    .hasMessageEndingWith("the backup target is closed");
            assertThat(closed).succeedsWithin(hour);
        }
    }

    private void put(String host, String bundle) throws IOException {
        try (var store = open(host, bundle, Bucket.Timeouts.DEFAULT)) {
            store.put("o", out -> out.write(1));
        }
    }

    private ObjectStore open(String host, String bundle, Bucket.Timeouts timeouts) throws IOException {
        var url = "s3://bucket?endpoint=https://" + host + ":"
                + server.getAddress().getPort();
        return new S3Objects(
                Bucket.connect(S3Location.parse(url, Map.of()), Map.of("AWS_CA_BUNDLE", bundle), timeouts));
    }
}
