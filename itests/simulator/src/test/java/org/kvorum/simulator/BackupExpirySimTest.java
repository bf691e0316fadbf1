// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.kvorum.api.backup.RecoveryTarget;

/** The backup continues although a rule of the operator deletes everything above an age from its target. */
@Tag("full")
final class BackupExpirySimTest {
    private static final Path ROOT = Path.of("/mnt/backup");

    private final SimMount mount = new SimMount();

    /** The ages are below and above the snapshot interval. */
    static Stream<Arguments> rules() {
        return Stream.of("objects", "files", "files and directories")
                .flatMap(what -> Stream.of(5, 14)
                        .flatMap(age ->
                                Stream.of("busy", "idle", "stopped").map(state -> Arguments.of(what, age, state))));
    }

    @ParameterizedTest
    @MethodSource("rules")
    void backupContinues(String what, int ageSeconds, String state) throws IOException {
        boolean bucket = what.equals("objects");
        var scenario = Mixture.backups().and(Scenario.SNAPSHOT_COUNT, 10_000).of(1);
        mount.create(new Run(scenario, Sabotage.NONE, false).simulation);
        var cluster = new ScriptedCluster(
                scenario,
                bucket ? Sabotage.NONE : mount,
                "--backup-to=" + (bucket ? SimTarget.URL : SimMount.URL),
                "--backup-log-interval=200ms",
                "--backup-snapshot-interval=8s",
                "--backup-retention-log=24h",
                "--backup-verify-interval=0s");
        Map<String, Integer> created = new HashMap<>();
        boolean looksUnmounted = false;
        for (int second = 0; second < 60; second++) {
            if (state.equals("stopped") && second == 25) {
                cluster.machines().forEach(cluster::kill);
            } else if (state.equals("stopped") && second == 35) {
                cluster.machines()
                        .forEach(machine -> assertThat(machine.start()).isEmpty());
            } else if (state.equals("busy") || second < 25 || 40 < second) {
                assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), "k", 1)))
                        .isTrue();
            }
            cluster.runFor(Duration.ofSeconds(1));
            int now = second;
            Predicate<String> expired = name -> created.computeIfAbsent(name, any -> now) + ageSeconds <= now
                    && now < 40
                    && created.remove(name) != null;
            cluster.target().objects().keySet().removeIf(expired);
            sweep(ROOT, expired, what.endsWith("directories"));
            looksUnmounted |= 25 <= second
                    && what.endsWith("directories")
                    && mount.objects().size() < 2;
        }
        cluster.runFor(Duration.ofSeconds(3));
        var leader = cluster.leader();
        if (looksUnmounted
                && leader.diagnostics().backup().problems().toString().contains("is mounted")) {
            assertThat(mount.objects()).hasSizeLessThan(2);
            return;
        }
        assertThat(cluster.members())
                .flatMap(member -> member.diagnostics().backup().problems())
                .isEmpty();
        var spare = cluster.spare();
        try (var backup = bucket ? spare.readBackup() : mount.read(spare)) {
            assertThat(spare.restore(backup, backup.plan(new RecoveryTarget.Latest(), ""))
                            .revision())
                    .isEqualTo(leader.keys().revision());
        }
    }

    private void sweep(Path directory, Predicate<String> expired, boolean prune) throws IOException {
        var disk = mount.disk(SimMount.State.MOUNTED);
        for (var name : disk.list(directory)) {
            var path = directory.resolve(name);
            boolean file = disk.sizeBytes(path).isPresent();
            if (!file) {
                sweep(path, expired, prune);
            }
            if (file ? expired.test(path.toString()) : (prune && disk.list(path).isEmpty())) {
                disk.delete(path);
            }
        }
    }
}
