// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.flags.GlobalFlags;
import org.kvorum.cli.flags.WordReader;

@Tag("full")
final class FlagConnectorTest {
    private static final String PASSWORD = "secret";
    /** The bytes in front of an RSA key in PKCS #8. */
    private static final int PKCS8_HEADER_BYTES = 26;

    private static final String ANY_CERTIFICATE = "--insecure-skip-tls-verify";

    /** Returns the exit code, and the last line of the errors. */
    private static String get(String endpoint, String... flags) throws IOException {
        var errors = new ByteArrayOutputStream();
        var words = new ArrayList<>(List.of("get", "key", "--endpoints=" + endpoint, "--command-timeout=1m"));
        words.addAll(List.of(flags));
        var streams = new StandardStreams(InputStream.nullInputStream(), OutputStream.nullOutputStream(), errors);
        int code = CtlMain.run(words, streams, Map.of(), new Exit());
        return code + " " + errors.toString(StandardCharsets.UTF_8).lines().reduce("", (before, last) -> last);
    }

    /** On a busy machine, the time may be over before the first handshake is. */
    private static String failure(String endpoint, String... flags) throws IOException {
        for (int millis = 250; ; millis *= 2) {
            var all = new ArrayList<>(List.of(flags));
            all.addAll(List.of("--dial-timeout=1m", "--command-timeout=" + millis + "ms"));
            String result = get(endpoint, all.toArray(String[]::new));
            if (!result.contains("no response yet")) {
                return result;
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--keepalive-time=0", "--keepalive-timeout=0", "--dial-timeout=0"})
    void zeroMeansTheDefaultOrNoLimit(String flag) throws IOException {
        try (var server = FixedResponseServer.plain()) {
            assertThat(get(server.endpoint(), flag)).isEqualTo("0 ");
        }
    }

    @Test
    void usesTheEndpointThatAnswers() throws IOException {
        try (var server = FixedResponseServer.plain()) {
            assertThat(get("127.0.0.1:1," + server.endpoint())).isEqualTo("0 ");
        }
    }

    @Test
    void saysWhyThereIsNoConnection() throws IOException {
        String refused =
                "Error: context deadline exceeded: 127.0.0.1:1: dial tcp 127.0.0.1:1: connect: connection refused (see --endpoints)";
        assertThat(failure("127.0.0.1:1")).isEqualTo("1 " + refused);
        assertThat(failure("127.0.0.1:1", "--user=name:password")).isEqualTo("2 " + refused);
    }

    @Test
    void saysWhatIsWrongWithTls(@TempDir Path directory) throws Exception {
        Path pem = directory.resolve("cert.pem");
        Path key = directory.resolve("key.pem");
        try (var server = FixedResponseServer.secure(pem, key)) {
            String endpoint = server.endpoint();
            String[] all = {"--cacert=" + pem, "--cert=" + pem, "--key=" + key};
            assertThat(get(endpoint, all)).isEqualTo("0 ");
            assertThat(failure(endpoint)).endsWith("must begin with https:// (see --endpoints)");
            assertThat(failure("https://" + endpoint))
                    .contains("unknown authority")
                    .endsWith("(see --cacert)");
            // the text depends on whether the alert arrives before the connection is reset
            assertThat(failure(endpoint, all[0])).contains("client certificate").endsWith("(see --cert and --key)");
            assertThat(failure(endpoint.replace("127.0.0.1", "localhost"), all))
                    .contains("x509: ", "localhost")
                    .endsWith("(see --endpoints)");
        }
    }

    private static String page(String endpoint, String... flags) throws Exception {
        var words = new ArrayList<>(List.of("--command-timeout=1m"));
        words.addAll(List.of(flags));
        var values = new WordReader(GlobalFlags.ofExecutable()).read(words).values();
        var streams = new StandardStreams(
                InputStream.nullInputStream(), OutputStream.nullOutputStream(), OutputStream.nullOutputStream());
        try (var connections = new FlagConnector(new ProcessHost(Map.of(), streams), streams).connect(values)) {
            return connections.page(endpoint, "/metrics").body();
        }
    }

    private static void serve(HttpServer server) {
        server.createContext("/metrics", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            try (var body = exchange.getResponseBody()) {
                body.write("figures\n".getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
    }

    @Test
    void readsPagesWithoutTls() throws Exception {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        serve(server);
        String address = "127.0.0.1:" + server.getAddress().getPort();
        try {
            assertThat(page(address)).isEqualTo("figures\n");
            assertThat(page("http://" + address + "/path", ANY_CERTIFICATE)).isEqualTo("figures\n");
        } finally {
            server.stop(0);
        }
        assertThatThrownBy(() -> page(address)).hasMessageContaining("connection refused");
        assertThatThrownBy(() -> page("unix:socket")).isInstanceOf(IOException.class);
    }

    @Test
    void readsPagesOverTlsFromATrustedServer(@TempDir Path directory) throws Exception {
        var server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(certified(directory)));
        serve(server);
        String address = "127.0.0.1:" + server.getAddress().getPort();
        String certificate = directory.resolve("ca.pem").toString();
        try {
            assertThat(page(address, ANY_CERTIFICATE)).isEqualTo("figures\n");
            assertThat(page("https://" + address, "--cacert=" + certificate)).isEqualTo("figures\n");
            assertThatThrownBy(() -> page("https://" + address)).hasMessageContaining("unknown authority");
        } finally {
            server.stop(0);
        }
    }

    /** A key of PKCS #1, as kubeadm and {@code openssl genrsa -traditional} write it. */
    @Test
    void takesAnOldKey(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("store.p12");
        Path certificate = directory.resolve("client.pem");
        keytool(store, "-genkeypair", "-alias", "one", "-keyalg", "RSA", "-dname", "CN=one");
        keytool(store, "-exportcert", "-alias", "one", "-rfc", "-file", certificate.toString());
        byte[] key = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray())
                .getKey("one", PASSWORD.toCharArray())
                .getEncoded();
        String old = Base64.getMimeEncoder().encodeToString(Arrays.copyOfRange(key, PKCS8_HEADER_BYTES, key.length));
        Path file = Files.writeString(
                directory.resolve("client.key"),
                "-----BEGIN RSA PRIVATE KEY-----\n" + old + "\n-----END RSA PRIVATE KEY-----\n");

        try (var server = FixedResponseServer.plain()) {
            assertThat(get("http://" + server.endpoint(), "--cert=" + certificate, "--key=" + file))
                    .isEqualTo("0 ");
        }
    }

    /** Creates a key with the JDK's keytool, and its certificate in {@code ca.pem}. */
    private static SSLContext certified(Path directory) throws Exception {
        Path store = directory.resolve("store.p12");
        keytool(store, "-genkeypair", "-alias", "one", "-keyalg", "EC", "-dname", "CN=one", "-ext", "san=ip:127.0.0.1");
        keytool(
                store,
                "-exportcert",
                "-alias",
                "one",
                "-rfc",
                "-file",
                directory.resolve("ca.pem").toString());
        var keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, PASSWORD.toCharArray());
        var context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        return context;
    }

    private static void keytool(Path store, String... words) throws Exception {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-keystore",
                store.toString(),
                "-storepass",
                PASSWORD));
        command.addAll(List.of(words));
        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertThat(process.waitFor()).isZero();
    }
}
