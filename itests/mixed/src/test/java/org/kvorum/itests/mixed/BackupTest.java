// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.etcd.jetcd.ByteSequence;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** A Kvorum learner backs up a cluster of etcd, and etcd's tools read the result. */
@Needs(Program.ETCD)
class BackupTest {
    @TempDir
    Path directory;

    @Test
    void aLearnerBacksUpEtcdAndTheRestoreHasItsHash() throws Exception {
        var url = directory.resolve("backup").toUri().toString();
        try (var cluster = MixedCluster.found(
                directory,
                List.of(Kind.ETCD, Kind.ETCD),
                kind -> kind == Kind.KVORUM ? List.of("--backup-to=" + url) : List.of())) {
            var voters = cluster.members();
            var traffic = new Traffic(1, () -> voters);
            traffic.run(500);
            var learner = cluster.joinAsLearner(Kind.KVORUM);
            awaitSnapshot();
            traffic.run(1500);
            cluster.lead(voters.get(voters.get(0) == cluster.leader() ? 1 : 0));
            traffic.run(1500);
            long revision = put(cluster.leader());

            var data = directory.resolve("restored");
            // The name of a chunk has its last revision.
            Waiting.until(
                    "the backup has revision " + revision,
                    () -> objects(".log.zst"),
                    chunks -> chunks.stream()
                            .anyMatch(chunk -> revision
                                    <= Long.parseLong(
                                            chunk.getFileName().toString().split("_", -1)[2])));
            run(
                    kvorumutl(),
                    "restore",
                    "--from=" + url,
                    "--to-revision=" + revision,
                    "--bump-revision=0",
                    "--data-dir=" + data);

            assertThat(learner.admin().status().learner()).isTrue();
            assertThat(hashOf(data))
                    .isEqualTo(cluster.leader().admin().hash(revision).hash());
        }
    }

    @Test
    @Needs({Program.AGE, Program.ZSTD})
    void ageZstdAndEtcdutlAloneRestoreASnapshot() throws Exception {
        var identity = directory.resolve("identity").toString();
        run("age-keygen", "-o", identity);
        var flags = List.of(
                "--backup-to=" + directory.resolve("backup").toUri(),
                "--backup-recipients=" + run("age-keygen", "-y", identity).strip());
        try (var cluster =
                MixedCluster.found(directory, List.of(Kind.ETCD), kind -> kind == Kind.KVORUM ? flags : List.of())) {
            var etcd = cluster.leader();
            put(etcd);
            long revision = put(etcd);
            cluster.joinAsLearner(Kind.KVORUM);
            var snapshot = awaitSnapshot();

            var data = directory.resolve("restored");
            run("age", "-d", "-i", identity, "-o", "snapshot.db.zst", snapshot.toString());
            run("zstd", "-q", "-d", "snapshot.db.zst");
            run(Kind.ETCD.tool("etcdutl").toString(), "snapshot", "restore", "snapshot.db", "--data-dir=" + data);

            assertThat(hashOf(data)).isEqualTo(etcd.admin().hash(revision).hash());
        }
    }

    private static long put(MixedMember member) throws Exception {
        var key = ByteSequence.from("marker", StandardCharsets.UTF_8);
        var keys = member.client().getKVClient();
        // On a busy machine, an election can fail a write.
        return Waiting.until("a write", () -> Waiting.get(keys.put(key, key)), written -> true)
                .getHeader()
                .getRevision();
    }

    private Path awaitSnapshot() {
        return Waiting.until("the backup has a snapshot", () -> objects(".db.zst"), snapshots -> !snapshots.isEmpty())
                .get(0);
    }

    private List<Path> objects(String ending) throws IOException {
        try (var files = Files.walk(directory.resolve("backup"))) {
            return files.filter(file ->
                            file.toString().endsWith(ending) || file.toString().endsWith(ending + ".age"))
                    .toList();
        }
    }

    private String hashOf(Path data) throws Exception {
        var json = run(
                Kind.ETCD.tool("etcdutl").toString(),
                "hashkv",
                "-w",
                "json",
                data.resolve("member/snap/db").toString());
        return JsonParser.parseString(json).getAsJsonObject().get("hash").getAsString();
    }

    private static String kvorumutl() {
        var installed = Kind.KVORUM.program().resolveSibling("kvorumutl");
        return (Files.exists(installed) ? installed : installed.resolveSibling("distro/target/kvorum/bin/kvorumutl"))
                .toString();
    }

    /** Runs a program that must succeed, and returns its standard output. */
    private String run(String... command) throws Exception {
        var errors = directory.resolve("errors");
        var builder = new ProcessBuilder(command).directory(directory.toFile()).redirectError(errors.toFile());
        builder.environment().putAll(MixedMember.SHORT_LIVED);
        var process = builder.start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor())
                .as("%s: %s", command[0], Files.readString(errors))
                .isZero();
        return output;
    }
}
