// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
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
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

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
    void rejectedPeerRequests() throws Exception {
        var etcd = member(Kind.ETCD, "http");
        var kvorum = member(Kind.KVORUM, "http");
        start("--strict-reconfig-check=false");
        long removed = Waiting.until(
                "a learner is added", () -> etcd.admin().addMember("http://127.0.0.1:1", true), added -> true);
        etcd.admin().removeMember(removed);
        for (var member : members) {
            line(member, "removed member", "");
            var peer = member.equals(etcd) ? kvorum : etcd;
            for (var from : List.of("who", "1", Long.toHexString(removed), Long.toHexString(peer.id()))) {
                request(member, "/raft/stream/message/" + from, "3.7.0", new byte[0]);
            }
            request(member, "/raft", "2.0.0", heartbeat(1));
            for (var body : List.of(new byte[] {-1}, heartbeat(1), heartbeat(removed))) {
                request(member, "/raft", "3.7.0", body);
                var framed = ByteBuffer.allocate(Long.BYTES + body.length)
                        .putLong(body.length)
                        .put(body);
                request(member, "/raft/snapshot", "3.7.0", framed.array());
            }
        }
        // Bitnami's start script waits for the first one
        for (var message : List.of(
                "ignored streaming request; ID mismatch",
                "failed to parse path into ID",
                "failed to find remote peer in cluster",
                "rejected stream from remote peer because it was removed",
                "failed version compatibility check",
                "failed to unmarshal Raft message",
                "rejected Raft message to mismatch member",
                "rejected Raft message from removed member",
                "failed to decode Raft message",
                "unexpected Raft message type")) {
            assertSameFields(etcd, kvorum, message, "");
        }
    }

    /** Returns a heartbeat of term 1 to the member 2, which does not exist. */
    private static byte[] heartbeat(long from) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = CodedOutputStream.newInstance(bytes);
        long[] fields = {8, 2, from, 1};
        for (int i = 0; i < fields.length; i++) {
            out.writeUInt64(i + 1, fields[i]);
        }
        out.flush();
        return bytes.toByteArray();
    }

    private void request(MixedMember member, String path, String version, byte[] body) throws Exception {
        var url = URI.create(member.peerUrl());
        var listed = http.send(HttpRequest.newBuilder(url.resolve("/members")).build(), BodyHandlers.discarding());
        var request = HttpRequest.newBuilder(url.resolve(path))
                .header(
                        "X-Etcd-Cluster-ID",
                        listed.headers().firstValue("X-Etcd-Cluster-ID").orElseThrow())
                .headers("X-Server-Version", version, "X-Min-Cluster-Version", "3.0.0", "X-Raft-To", "2")
                .method(body.length == 0 ? "GET" : "POST", BodyPublishers.ofByteArray(body));
        // etcd aborts some of these responses after their headers
        var response = http.send(request.build(), BodyHandlers.ofInputStream());
        response.body().close();
        assertThat(response.statusCode()).isGreaterThanOrEqualTo(400);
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

        Waiting.until(
                "all members are listed as started",
                () -> stays.admin().members(),
                listed ->
                        listed.stream().noneMatch(member -> member.clientUrls().isEmpty()));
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
        // Each logs the alert of the other, and the JDK has one alert for all rejections.
        var message = "rejected connection on peer endpoint";
        assertSameFields(etcd, kvorum, message, "remote error");
        assertThat(line(kvorum, message, "remote error").get("error").getAsString())
                .isEqualTo("remote error: tls: bad certificate");
        assertThat(line(etcd, message, "remote error").get("error").getAsString())
                .isEqualTo("remote error: tls: unknown certificate");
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
        var lines = Waiting.until(
                member + " logs " + message + " " + text,
                member::lines,
                all -> all.stream().anyMatch(wanted));
        return JsonParser.parseString(lines.stream().filter(wanted).findFirst().orElseThrow())
                .getAsJsonObject();
    }
}
