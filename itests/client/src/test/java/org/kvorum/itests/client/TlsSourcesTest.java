// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.client.KvorumException;
import org.kvorum.client.KvorumClient;
import org.kvorum.tls.TestCertificates;

/** Each source of certificates connects to a server that requires one, and verifies the server's name and its CA. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
final class TlsSourcesTest {
    private static final String PASSWORD = "secret";

    private Path directory;
    private TestCertificates authority;
    private TestCertificates.Issued user;
    private KeyStore keys;
    private KeyStore trusted;
    private KeyStore otherCa;
    private Server server;

    /** Connects with the JVM's stores to each endpoint, and prints the outcomes. */
    public static final class Program {
        private Program() {}

        public static void main(String[] endpoints) throws InterruptedException {
            for (var endpoint : endpoints) {
                System.out.println(outcome(KvorumClient.builder().endpoints(endpoint)));
            }
        }

        /** A busy machine may need several attempts to find out why it cannot connect. */
        static String outcome(KvorumClient.Builder builder) throws InterruptedException {
            try (var client = builder.timeout(Duration.ofMillis(300)).connect()) {
                while (true) {
                    try {
                        client.sync().put("k", "v");
                        return "connected";
                    } catch (KvorumException e) {
                        if (!e.getMessage().matches(".*(no response|in time|deadline).*")) {
                            return e.getMessage();
                        }
                    }
                }
            }
        }
    }

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        authority = TestCertificates.authority(directory, "ca");
        user = authority.issue("user");
        keys = emptyStore();
        keys.setKeyEntry(
                "user", user.key(), PASSWORD.toCharArray(), user.chain().toArray(Certificate[]::new));
        trusted = emptyStore();
        trusted.setCertificateEntry("ca", authority.self().certificate());
        otherCa = emptyStore();
        otherCa.setCertificateEntry(
                "ca", TestCertificates.authority(directory, "other").self().certificate());
        var own = authority.issue("server", "127.0.0.1", "member.test");
        server = new Server(
                false,
                directory,
                "https://127.0.0.1:PORT",
                "cert-file",
                own.certificateFile(),
                "key-file",
                own.keyFile(),
                "trusted-ca-file",
                authority.file(),
                "client-cert-auth",
                true);
    }

    @AfterAll
    void stop() {
        server.close();
    }

    private static KeyStore emptyStore() throws Exception {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private SSLContext context(KeyStore trustStore) throws Exception {
        var keyManagers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keyManagers.init(keys, PASSWORD.toCharArray());
        var trustManagers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trustManagers.init(trustStore);
        var context = SSLContext.getInstance("TLS");
        context.init(keyManagers.getKeyManagers(), trustManagers.getTrustManagers(), null);
        return context;
    }

    /** Returns a builder with an endpoint without a scheme: a TLS option is enough to use TLS. */
    private KvorumClient.Builder at(String host) {
        return KvorumClient.builder().endpoints(server.url().replace("https://127.0.0.1", host));
    }

    private void verifiesNames(UnaryOperator<KvorumClient.Builder> tls) throws InterruptedException {
        assertThat(Program.outcome(tls.apply(at("127.0.0.1")))).isEqualTo("connected");
        assertThat(Program.outcome(tls.apply(at("localhost").serverName("member.test"))))
                .isEqualTo("connected");
        assertThat(Program.outcome(tls.apply(at("localhost")))).containsPattern("(matching|not) localhost");
        assertThat(Program.outcome(tls.apply(at("127.0.0.1").serverName("wrong.test"))))
                .containsPattern("(matching|not) wrong.test");
    }

    @Test
    void anSslContext() throws Exception {
        var context = context(trusted);
        verifiesNames(builder -> builder.sslContext(context));
        assertThat(Program.outcome(at("127.0.0.1").sslContext(context(otherCa))))
                .contains("the cluster's CA certificate");
        assertThatThrownBy(() ->
                        at("127.0.0.1").sslContext(context).trustStore(trusted).connect())
                .hasMessageContaining("only once");
    }

    @Test
    void keyStores() throws Exception {
        verifiesNames(builder -> builder.keyStore(keys, PASSWORD.toCharArray()).trustStore(trusted));
        assertThat(Program.outcome(at("127.0.0.1").trustStore(trusted))).contains("client certificate");
        assertThat(Program.outcome(
                        at("127.0.0.1").keyStore(keys, PASSWORD.toCharArray()).trustStore(otherCa)))
                .contains("the cluster's CA certificate");
        assertThatThrownBy(() -> at("127.0.0.1").keyStore(keys, "wrong".toCharArray()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aStoreTogetherWithPemFiles() throws Exception {
        verifiesNames(builder -> builder.keyStore(keys, PASSWORD.toCharArray()).trustedCa(authority.file()));
        verifiesNames(builder ->
                builder.certificate(user.certificateFile(), user.keyFile()).trustStore(trusted));
    }

    @Test
    void theStoresOfTheJvm() throws Exception {
        var options = List.of(
                "-Djavax.net.ssl.keyStore=" + write(keys, "keys.p12"),
                "-Djavax.net.ssl.keyStorePassword=" + PASSWORD,
                "-Djavax.net.ssl.trustStore=" + write(trusted, "trusted.p12"),
                "-Djavax.net.ssl.trustStorePassword=" + PASSWORD);
        assertThat(ClientJvm.run(
                        options, Program.class, server.url(), server.url().replace("127.0.0.1", "localhost")))
                .startsWith("connected")
                .contains("matching localhost");
        assertThat(Program.outcome(at("127.0.0.1").keyStore(keys, PASSWORD.toCharArray())))
                .contains("the cluster's CA certificate");
    }

    private Path write(KeyStore store, String name) throws Exception {
        var file = directory.resolve(name);
        try (var out = Files.newOutputStream(file)) {
            store.store(out, PASSWORD.toCharArray());
        }
        return file;
    }
}
