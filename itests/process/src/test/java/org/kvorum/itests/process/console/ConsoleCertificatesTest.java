// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.itests.process.cluster.KvorumCluster.await;
import static org.kvorum.itests.process.console.PageClient.texts;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.process.cluster.KvorumCluster;
import org.kvorum.tls.TestCertificates;

/** The console of two members that require certificates on all ports, over HTTP/2 as in a browser. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init")
@Tag("full")
final class ConsoleCertificatesTest {
    private static final String FRIEND = "https://friend.example:8443";
    private static final String STATUS = "/v3/maintenance/status";

    private TestCertificates authority;
    private KvorumCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) {
        authority = TestCertificates.authority(directory, "ca");
        cluster = KvorumCluster.prepare(directory, 2, "--bcrypt-cost=4", "--cors=" + FRIEND);
        for (var member : cluster.members()) {
            var own = authority.issue(member.name(), member.unit().host(), "127.0.0.1");
            var flags = new ArrayList<String>();
            member.process().flags().forEach(flag -> flags.add(secure(flag)));
            for (var port : List.of("--", "--peer-")) {
                flags.add(port + "cert-file=" + own.certificateFile());
                flags.add(port + "key-file=" + own.keyFile());
                flags.add(port + "trusted-ca-file=" + authority.file());
                flags.add(port + "client-cert-auth");
            }
            flags.add("--enable-grpc-gateway=" + member.name().equals("m1"));
            member.process().setFlags(flags);
        }
        cluster.startAll();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    @Order(1)
    void withoutAuthenticationEveryCertificateMayDoEverything() throws Exception {
        // This member has no gateway of its own.
        var page = browser("kube-etcd-healthcheck-client", 1);
        var session =
                await("the console", () -> Optional.of(page.read("session")).filter(got -> got.statusCode() == 200));

        assertThat(session.version()).isEqualTo(HttpClient.Version.HTTP_2);
        assertThat(fields(PageClient.json(session), "authentication", "valid", "root", "certificate"))
                .containsExactly("false", "true", "true", "kube-etcd-healthcheck-client");
        page.v3("kv/put", "{key:'YQ==',value:'YQ=='}");
        assertThat(page.post(STATUS, "{}").statusCode()).isEqualTo(404);
        awaitHealthyMembers(page);
    }

    @Test
    @Order(2)
    void otherSitesCannotUseTheCertificateOfABrowser() throws Exception {
        var page = browser("root", 0);
        var foreign = "https://other.example";

        assertThat(page.post(STATUS, "{}").statusCode()).isEqualTo(200);
        assertThat(statusFrom(page, page.url(), "same-origin")).isEqualTo(200);
        assertThat(statusFrom(page, FRIEND, "cross-site")).isEqualTo(200);
        assertThat(statusFrom(page, foreign, "cross-site")).isEqualTo(403);
        assertThat(statusFrom(page, foreign, "same-site")).isEqualTo(403);
        openWebSocket(page, page.url()).abort();
        assertThatThrownBy(() -> openWebSocket(page, foreign))
                .cause()
                .isInstanceOfSatisfying(
                        WebSocketHandshakeException.class,
                        refused ->
                                assertThat(refused.getResponse().statusCode()).isEqualTo(403));
    }

    @Test
    @Order(3)
    void aCertificateNamesItsUser() throws Exception {
        var root = browser("root", 0);
        root.enableAuthentication();
        var other = texts(root.data("cluster"), "members", "id").get(1);

        assertThat(fields(root.data("session"), "valid", "user", "root", "byCertificate"))
                .containsExactly("true", "root", "true", "true");
        root.v3("kv/put", "{key:'Yg=='}");
        PageClient.json(root.act("defragment?member=" + other));
        assertThat(root.post("/console/v3/maintenance/snapshot", "{}", "Kvorum-Console", "1")
                        .body())
                .contains("blob");
        assertThat(root.post(STATUS, "{}").body()).startsWith("CommonName of client");

        var eve = browser("eve", 0);
        assertThat(eve.v3("kv/range", "{key:'YQ=='}").has("kvs")).isTrue();
        assertThat(eve.post("/console/v3/kv/put", "{\"key\":\"YQ==\"}", "Kvorum-Console", "1")
                        .statusCode())
                .isEqualTo(403);
        assertThat(eve.act("defragment?member=" + other).statusCode()).isEqualTo(403);
        var watch = eve.request("/console/v3/watch")
                .header("Kvorum-Console", "1")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"create_request\":{\"key\":\"YQ==\",\"start_revision\":1}}"));
        try (var lines = eve.http()
                .send(watch.build(), HttpResponse.BodyHandlers.ofLines())
                .body()) {
            assertThat(lines.filter(line -> !line.contains("\"created\"") || line.contains("canceled"))
                            .findFirst())
                    .hasValueSatisfying(line -> assertThat(line).contains("events"));
        }
        awaitHealthyMembers(eve);
    }

    @Test
    @Order(4)
    void theHolderOfAnotherCertificateLogsInWithAPassword() throws Exception {
        var nobody = browser("nobody", 0);
        assertThat(fields(nobody.data("session"), "valid", "user", "certificate"))
                .containsExactly("false", "", "nobody");
        assertThat(nobody.read("slow").statusCode()).isEqualTo(401);

        var root = nobody.as("root", "root");
        assertThat(fields(root.data("session"), "valid", "user", "byCertificate"))
                .containsExactly("true", "root", "false");
        assertThat(root.v3("auth/user/list", "{}").toString()).contains("eve");
    }

    private static void awaitHealthyMembers(PageClient page) {
        await(
                "healthy members",
                () -> Optional.of(texts(page.data("health"), "members", "state"))
                        .filter(List.of("healthy", "healthy")::equals));
    }

    private static int statusFrom(PageClient page, String origin, String site) {
        return page.post(STATUS, "{}", "Origin", origin, "Sec-Fetch-Site", site).statusCode();
    }

    private static WebSocket openWebSocket(PageClient page, String origin) {
        return page.http()
                .newWebSocketBuilder()
                .header("Origin", origin)
                .buildAsync(URI.create(page.url().replace("https", "wss") + "/v3/watch"), new WebSocket.Listener() {})
                .join();
    }

    private static List<String> fields(JsonObject object, String... names) {
        return Stream.of(names).map(name -> object.get(name).getAsString()).toList();
    }

    private static String secure(String urls) {
        return urls.replace("http://", "https://");
    }

    /** Returns a client of a member that has a certificate with this common name. */
    private PageClient browser(String name, int member) throws GeneralSecurityException, IOException {
        var own = authority.issue(name);
        var store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("own", own.key(), new char[0], own.chain().toArray(X509Certificate[]::new));
        store.setCertificateEntry("ca", authority.self().certificate());
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        var tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return new PageClient(
                HttpClient.newBuilder().sslContext(tls).build(),
                secure(cluster.member(member).clientUrl()),
                "");
    }
}
