// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.cluster.KvorumCluster.TIMEOUT;
import static org.kvorum.itests.process.cluster.KvorumCluster.await;
import static org.kvorum.itests.process.cluster.KvorumCluster.get;

import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpServer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.ShortLived;

/** The launcher loads only what the backup needs, and that works wherever a member runs. */
@Tag("full")
final class BackupStartTest {
    @TempDir
    private Path directory;

    private final int[] ports = FreePorts.of(2);
    private final String clientUrl = "http://127.0.0.1:" + ports[0];

    @Test
    void loadsNoMoreThanItsTargetNeedsAndSavesTheLastWriteWhenItStops() throws Exception {
        var backup = directory.resolve("backup");
        var classes = directory.resolve("classes");
        var options = Map.of("KVORUM_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Xlog:class+load:file=" + classes);
        try (var member = member(options, "--backup-to=" + backup.toUri(), "--backup-log-interval=1h")) {
            member.start();
            member.awaitLine("saved a snapshot to the backup", TIMEOUT);
            put();
            long revision = put();
            member.terminate();
            assertThat(StoredChunk.reach(backup, revision)).isTrue();
            assertIsQuiet(member);
            assertThat(Files.readString(classes))
                    .contains("org.kvorum.backup.file.", "com.github.luben.")
                    .doesNotContain("org.kvorum.backup.s3.", "software.amazon.");

            member.setFlags(flags());
            member.start();
            put();
            member.terminate();
            assertThat(Files.readString(classes))
                    .contains("org.kvorum.server.")
                    .doesNotContain(" org.kvorum.backup.", "com.github.luben.");
        }
    }

    /** As in a pod: the credentials are for a web identity, and there is no temporary directory for zstd's library. */
    @ParameterizedTest(name = "isolated: {0}")
    @ValueSource(booleans = {false, true})
    void backsUpToS3InAHardenedContainer(boolean isolated) throws Exception {
        var tokens = new CopyOnWriteArrayList<String>();
        var sts = tokenService(tokens);
        var variables = Map.of(
                "KVORUM_JAVA_OPTS",
                ShortLived.JAVA_OPTIONS + " -Djava.io.tmpdir=" + Files.createFile(directory.resolve("no-directory")),
                "AWS_REGION",
                "us-east-1",
                "AWS_ROLE_ARN",
                "arn:aws:iam::123456789012:role/backup",
                "AWS_WEB_IDENTITY_TOKEN_FILE",
                Files.writeString(directory.resolve("token"), "of-the-pod").toString(),
                "AWS_ENDPOINT_URL_STS",
                "http://127.0.0.1:" + sts.getAddress().getPort());
        try (var s3 = new S3Server(directory);
                var member = member(variables, "--backup-to=" + s3.url("p"), "--isolate-bundles=" + isolated)) {
            member.start();
            member.awaitLine("saved a snapshot to the backup", TIMEOUT);
            long revision = put();
            await(
                    "the backup",
                    () -> Optional.of(revision).filter(wanted -> StoredChunk.reach(s3.directory("p"), wanted)));
            member.terminate();
            assertThat(tokens).isNotEmpty().allMatch(form -> form.contains("WebIdentityToken=of-the-pod"));
            assertIsQuiet(member);
        } finally {
            sts.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gs://bucket    | "installed-backup-schemes":["file","s3"]
            s3://b?zone=eu | cannot use --backup-to: expected s3://BUCKET/PREFIX
            """)
    void aWrongUrlEndsTheStart(String url, String reason) throws Exception {
        try (var member = member(Map.of(), "--backup-to=" + url)) {
            member.spawn();
            assertThat(member.awaitEnd(TIMEOUT)).isEqualTo(1);
            assertThat(member.log()).anyMatch(line -> line.contains("\"level\":\"fatal\"") && line.contains(reason));
        }
    }

    private static void assertIsQuiet(MemberProcess member) {
        assertThat(member.log())
                // Newer JVMs say this themselves, before the launcher runs.
                .filteredOn(line -> !line.equals("WARNING: java.io.tmpdir directory does not exist"))
                .allMatch(line -> JsonParser.parseString(line).isJsonObject())
                .noneMatch(line -> line.contains(S3Server.SECRET) || line.contains("\"level\":\"error\""))
                .noneMatch(line -> line.matches("(?i).*\"level\":\"warn\".*(backup|aws|zstd).*"));
    }

    /** Starts a stand-in for the token service of AWS, which records the requests. */
    private static HttpServer tokenService(List<String> requests) throws IOException {
        var response = """
                <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>%s</AccessKeyId><SecretAccessKey>%s</SecretAccessKey>
                <SessionToken>session</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration>
                </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
                """.formatted(S3Server.KEY_ID, S3Server.SECRET).getBytes(StandardCharsets.UTF_8);
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                requests.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                exchange.sendResponseHeaders(200, response.length);
                exchange.getResponseBody().write(response);
            }
        });
        server.start();
        return server;
    }

    private long put() throws Exception {
        try (var client = Client.builder().endpoints(clientUrl).build()) {
            var key = ByteSequence.from("k", StandardCharsets.UTF_8);
            return get(client.getKVClient().put(key, key)).getHeader().getRevision();
        }
    }

    private MemberProcess member(Map<String, String> variables, String... more) {
        var member = new MemberProcess(directory, flags(more));
        member.setVariables(variables);
        return member;
    }

    private List<String> flags(String... more) {
        var peerUrl = "http://127.0.0.1:" + ports[1];
        var usual = Stream.of(
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=default=" + peerUrl);
        return Stream.concat(usual, Stream.of(more)).toList();
    }
}
