// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.cluster.KvorumCluster.TIMEOUT;
import static org.kvorum.itests.process.cluster.KvorumCluster.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.process.backup.StoredChunk;
import org.kvorum.itests.process.backup.Utl;
import org.kvorum.itests.support.Network;

/** An undo and a restore refuse a time for which writes may be missing. The simulator searches the variants. */
@Tag("full")
final class UnknownTimeTest {
    @Test
    void undoDeletesNothingAfterARollback(@TempDir Path directory) throws Exception {
        var backup = directory.resolve("backup");
        try (var cluster = KvorumCluster.start(directory, 1, "--backup-to=file://" + backup)) {
            var member = cluster.member(0);
            var data = member.unit().dataDirectory();
            var copy = directory.resolve("copy");
            awaitBackup(backup, Asked.putSoon(member, "other", "0"));
            member.process().terminate();
            try (var files = Files.walk(data)) {
                for (var file : files.toList()) {
                    Files.copy(file, copy.resolve(data.relativize(file)));
                }
            }
            member.start();
            Asked.putSoon(member, "p/a", "1");
            awaitBackup(backup, Asked.putSoon(member, "p/b", "1"));
            var time = Instant.now();
            member.kill();
            Files.move(data, directory.resolve("original"));
            Files.move(copy, data);
            member.start();
            Asked.putSoon(member, "p/b", "2");
            member.awaitLine("the backup has log entries that this cluster lacks", TIMEOUT);

            var undo = Utl.run(
                    "kvorumctl",
                    Map.of(),
                    List.of(
                            "--endpoints=" + member.clientUrl(),
                            "--command-timeout=1m",
                            "undo",
                            "--prefix=p/",
                            "--yes",
                            "--to=" + time));

            assertThat(undo.failure()).contains("has no record of", "rolled back");
            assertThat(Asked.read(member, "p/b")).isEqualTo("2");
        }
    }

    @Test
    void learnerThatIsCutOffReportsLagAndNoWrongTime(@TempDir Path directory) throws Exception {
        var backup = directory.resolve("backup");
        try (var network = new Network();
                var cluster = KvorumCluster.startOver(network, directory, 1)) {
            var voter = cluster.member(0);
            var learner = await("a learner", () -> Optional.of(cluster.add(voter, true)));
            var flags = new ArrayList<>(learner.process().flags());
            flags.add("--backup-to=file://" + backup);
            learner.process().setFlags(flags);
            learner.start();
            awaitBackup(backup, Asked.putSoon(voter, "a", "1"));

            network.cut(voter.name(), learner.name());
            await("the lag", () -> Optional.of(lagSeconds(learner)).filter(lag -> 5 <= lag));
            Asked.putSoon(voter, "b", "1");
            var time = Instant.now();
            network.heal();
            awaitBackup(backup, Asked.putSoon(voter, "c", "1"));

            var restore = Utl.run(
                    Map.of(),
                    List.of(
                            "restore",
                            "file://" + backup,
                            "--to=" + time,
                            "--data-dir=" + directory.resolve("restored")));
            assertThat(restore.failure()).contains("has no timestamps for the writes");
        }
    }

    private static double lagSeconds(ClusterMember member) {
        try (var in = URI.create(member.clientUrl() + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("kvorum_backup_lag_seconds "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitBackup(Path backup, long revision) {
        await(
                "revision " + revision + " in the backup",
                () -> Optional.of(revision).filter(wanted -> StoredChunk.reach(backup, wanted)));
    }
}
