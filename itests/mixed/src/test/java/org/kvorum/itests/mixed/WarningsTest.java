// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;
import org.kvorum.tls.TestCertificates;

/**
 * etcd and Kvorum in the same failure. Kvorum's line has the level, the message and all fields of etcd's, and its error
 * begins with etcd's. Scripts wait for such lines, often without a timeout.
 */
@Needs(Program.ETCD)
class WarningsTest {
    private final List<MixedMember> members = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void end() {
        members.forEach(MixedMember::close);
    }

    @Test
    void wrongCluster() {
        var etcd = member(Kind.ETCD, "http");
        var kvorum = member(Kind.KVORUM, "http");
        etcd.spawn(cluster(), "new", List.of());
        kvorum.spawn(cluster(), "new", List.of("--initial-cluster-token=other"));

        assertSame(etcd, kvorum, "request sent was ignored by remote peer due to cluster ID mismatch");
        assertSame(etcd, kvorum, "request cluster ID mismatch");
        assertSame(etcd, kvorum, "failed to publish local member to cluster through raft");
        // Bitnami's start script waits for this text
        assertThat(kvorum.lines()).anyMatch(line -> line.contains("\"error\":\"cluster ID mismatch\""));
    }

    @Test
    void unreachablePeer() throws Exception {
        var etcd = member(Kind.ETCD, "http");
        var kvorum = member(Kind.KVORUM, "http");
        var lost = member(Kind.ETCD, "http");
        start();
        for (var member : List.of(etcd, kvorum)) {
            var id = Long.toHexString(lost.id());
            Waiting.until(
                    member + " reads both streams",
                    () -> member.lines().stream()
                            .filter(line -> line.contains("established TCP streaming") && line.contains(id))
                            .filter(line -> line.contains("stream-reader-type"))
                            .count(),
                    count -> count >= 2);
        }
        lost.kill();

        // with the address, because the members may also have missed each other at startup
        var refused = URI.create(lost.peerUrl()).getAuthority() + ": connect: connection refused";
        assertSame(etcd, kvorum, "prober detected unhealthy status", refused);
        var reader = "\"stream-reader-type\":\"stream Message\"";
        // a connection ends with EOF or a reset, and the reader or the writer notices first
        assertSameFields(etcd, kvorum, "lost TCP streaming connection with remote peer", reader);
        assertSameFields(etcd, kvorum, "peer became inactive (message send to peer failed)", "\"error\":\"failed to ");
    }

    @Test
    void removedMember() throws Exception {
        var etcd = member(Kind.ETCD, "http");
        var kvorum = member(Kind.KVORUM, "http");
        var stays = member(Kind.ETCD, "http");
        start("--strict-reconfig-check=false");

        for (var member : List.of(kvorum, etcd)) {
            long id = member.id();
            Waiting.until(
                    member + " is removed",
                    () -> {
                        if (stays.admin().members().stream().anyMatch(listed -> listed.id() == id)) {
                            stays.admin().removeMember(id);
                        }
                        return true;
                    },
                    removed -> removed);
            assertThat(member.awaitEnd()).as(member.log()).isZero();
        }
        assertSame(etcd, kvorum, "server error");
        assertSame(etcd, kvorum, "data-dir used by this member must be removed");
    }

    @Test
    void memberThatHasAlreadyBeenBootstrapped() throws Exception {
        var etcd = member(Kind.ETCD, "http");
        var kvorum = member(Kind.KVORUM, "http");
        var stays = member(Kind.ETCD, "http");
        start();

        Waiting.until("all members are listed as started", () -> stays.admin().members(), listed -> listed.stream()
                .noneMatch(member -> member.clientUrls().isEmpty()));
        for (var member : List.of(etcd, kvorum)) {
            member.kill();
            member.loseData();
            member.spawn();
            assertThat(member.awaitEnd()).as(member.log()).isOne();
        }
        assertSame(etcd, kvorum, "bootstrap failed");
        assertSame(etcd, kvorum, "discovery failed");
    }

    @Test
    void joiningAnUnreachableCluster() throws Exception {
        var absent = member(Kind.ETCD, "http");
        var etcd = member(Kind.ETCD, "http");
        var kvorum = member(Kind.KVORUM, "http");
        for (var member : List.of(etcd, kvorum)) {
            member.spawn(cluster(Stream.of(absent, member)), "existing", List.of());
            assertThat(member.awaitEnd()).as(member.log()).isOne();
        }

        assertSame(etcd, kvorum, "failed to get cluster response");
        assertSame(etcd, kvorum, "bootstrap failed");
        assertSame(etcd, kvorum, "discovery failed");
    }

    @Test
    void wrongCertificateOnThePeerPort() {
        var etcd = member(Kind.ETCD, "https");
        var kvorum = member(Kind.KVORUM, "https");
        var trusted = TestCertificates.authority(directory, "trusted");
        var foreign = TestCertificates.authority(directory, "foreign").issue("member", "127.0.0.1");
        members.forEach(member -> member.spawn(cluster(), "new", tls("--peer-", foreign, trusted)));

        assertSame(etcd, kvorum, "prober detected unhealthy status", "x509");
        assertSame(etcd, kvorum, "rejected connection on peer endpoint", "remote error");
    }

    @Test
    void certificateWithTheWrongNamesOnThePeerPort() throws Exception {
        var etcd = member(Kind.ETCD, "https");
        var kvorum = member(Kind.KVORUM, "https");
        var trusted = TestCertificates.authority(directory, "trusted");
        var own = trusted.issue("member", "127.0.0.1", "localhost");
        var flags = new ArrayList<>(tls("--peer-", own, trusted));
        flags.add("--peer-cert-allowed-cn=other");
        var message = "rejected connection on peer endpoint";
        for (var member : members) {
            member.spawn(cluster(Stream.of(member)), "new", flags);
            member.awaitReady();
            connectUntilRejected(member, member.peerUrl(), trusted, own, message, "dns-names");
        }

        assertSameFields(etcd, kvorum, message, "dns-names");
        for (var field : List.of("server-name", "ip-addresses", "dns-names")) {
            assertThat(line(kvorum, message, "dns-names").get(field))
                    .isEqualTo(line(etcd, message, "dns-names").get(field));
        }
    }

    @Test
    void wrongCertificateOnTheClientPort() throws Exception {
        var etcd = member(Kind.ETCD, "http");
        var kvorum = member(Kind.KVORUM, "http");
        var trusted = TestCertificates.authority(directory, "trusted");
        var foreign = TestCertificates.authority(directory, "foreign").issue("client", "127.0.0.1");
        var own = trusted.issue("member", "127.0.0.1", "localhost");
        for (var member : members) {
            var url = member.clientUrl().replace("http:", "https:");
            var flags = new ArrayList<>(tls("--", own, trusted));
            flags.addAll(List.of("--listen-client-urls=" + url, "--advertise-client-urls=" + url));
            member.spawn(cluster(Stream.of(member)), "new", flags);
            line(member, "serving client traffic securely", "");
            try (var plain =
                    new Socket(InetAddress.getLoopbackAddress(), URI.create(url).getPort())) {
                plain.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                line(member, "rejected connection on client endpoint", "first record");
            }
            connectUntilRejected(member, url, trusted, foreign, "rejected connection on client endpoint", "x509");
        }

        assertSame(etcd, kvorum, "rejected connection on client endpoint", "first record");
        assertSame(etcd, kvorum, "rejected connection on client endpoint", "x509");
        assertThat(line(kvorum, "rejected connection on client endpoint", "x509")
                        .toString())
                .contains("\"server-name\":\"localhost\"")
                .doesNotContain("dns-names");
    }

    /** Connects by a host name, so that the handshake has a server name. */
    private static void connectUntilRejected(
            MixedMember member,
            String url,
            TestCertificates trusted,
            TestCertificates.Issued own,
            String message,
            String text)
            throws Exception {
        var client = new ProcessBuilder(
                        Kind.ETCD.tool("etcdctl").toString(),
                        "--endpoints=" + url.replace("127.0.0.1", "localhost"),
                        "--dial-timeout=2m",
                        "--command-timeout=2m",
                        "--cacert=" + trusted.file(),
                        "--cert=" + own.certificateFile(),
                        "--key=" + own.keyFile(),
                        "get",
                        "key")
                .start();
        try {
            line(member, message, text);
        } finally {
            client.destroyForcibly();
        }
    }

    private static List<String> tls(String prefix, TestCertificates.Issued own, TestCertificates trusted) {
        return List.of(
                prefix + "cert-file=" + own.certificateFile(),
                prefix + "key-file=" + own.keyFile(),
                prefix + "trusted-ca-file=" + trusted.file(),
                prefix + "client-cert-auth");
    }

    private MixedMember member(Kind kind, String peerScheme) {
        var member = new MixedMember("m" + members.size(), kind, directory, peerScheme);
        members.add(member);
        return member;
    }

    private void start(String... flags) {
        members.forEach(member -> member.spawn(cluster(), "new", List.of(flags)));
        members.forEach(MixedMember::awaitReady);
    }

    private String cluster() {
        return cluster(members.stream());
    }

    private static String cluster(Stream<MixedMember> some) {
        return some.map(member -> member.name() + "=" + member.peerUrl()).collect(Collectors.joining(","));
    }

    private static void assertSame(MixedMember etcd, MixedMember kvorum, String message) {
        assertSame(etcd, kvorum, message, "");
    }

    /** Compares the first lines that have the message and contain the text. */
    private static void assertSame(MixedMember etcd, MixedMember kvorum, String message, String text) {
        assertSameFields(etcd, kvorum, message, text);
        assertThat(error(line(kvorum, message, text))).startsWith(error(line(etcd, message, text)));
    }

    private static void assertSameFields(MixedMember etcd, MixedMember kvorum, String message, String text) {
        var expected = line(etcd, message, text);
        var actual = line(kvorum, message, text);
        // Go's stack
        expected.remove("stacktrace");
        assertThat(actual.get("level")).as(message).isEqualTo(expected.get("level"));
        assertThat(actual.keySet()).as(message).containsAll(expected.keySet());
    }

    private static String error(JsonObject line) {
        return line.has("error") ? line.get("error").getAsString().replaceAll("\\b[0-9a-f]{10,16}\\b", "ID") : "";
    }

    private static JsonObject line(MixedMember member, String message, String text) {
        Predicate<String> wanted =
                line -> line.contains("\"msg\":\"" + message + "\"") && line.contains(text) && line.endsWith("}");
        var lines = Waiting.until(member + " logs " + message + " " + text, member::lines, all -> all.stream()
                .anyMatch(wanted));
        return JsonParser.parseString(lines.stream().filter(wanted).findFirst().orElseThrow())
                .getAsJsonObject();
    }
}
