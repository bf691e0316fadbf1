// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.KeyValue;
import org.kvorum.command.RangeRequest;
import org.kvorum.env.sim.PowerFailure;

/** {@code --restore-if-empty}, after all three members have lost their disks. */
@Tag("full")
final class RestoreSimTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final ScriptedCluster cluster = new ScriptedCluster(
            Mixture.repairs().and(Scenario.SNAPSHOT_COUNT, 10_000).of(1),
            Sabotage.NONE,
            "--restore-if-empty",
            "--backup-to=" + SimTarget.URL);
    private final Machine first = cluster.machines().get(0);
    private final Machine second = cluster.machines().get(1);
    private final Machine third = cluster.machines().get(2);
    private final List<Map<Path, Bytes>> volumes = new ArrayList<>();
    private long lastRevision;

    @BeforeEach
    void loseAllDisks() {
        assertThat(cluster.actions("restore-backup")).as("the target was empty").isZero();
        write("account");
        cluster.machines().forEach(machine -> volumes.add(machine.files()));
        cluster.machines().forEach(this::wipe);
    }

    @Test
    void oneMemberRestoresAndTheOthersJoinAgainAndAgain() {
        start(first, second, third);
        awaitRestored("account");
        assertThat(cluster.actions("restore-backup")).isEqualTo(1);

        write("later");
        cluster.machines().forEach(this::wipe);
        start(first, second, third);
        awaitRestored("account", "later");
    }

    @Test
    void loneMemberBacksUpAndRestores() {
        cluster.setFlag("--initial-cluster=m1=" + World.peerUrl(1));
        cluster.target().objects().clear();
        start(first);
        write("account");
        write("later");
        wipe(first);
        start(first);
        assertRestored(cluster.leader(), "account", "later");
    }

    @Test
    void nothingBeginsWhileAnInitialMemberIsSilentOrTheTargetIsAway() {
        start(first, second);
        assertNobodyRuns();
        cluster.target().goAway("", LONG);
        start(third);
        assertNobodyRuns();
        cluster.runFor(LONG);
        awaitRestored("account");
    }

    @Test
    void targetMayBeSlowAndFail() {
        cluster.target().setFaulty(true);
        start(first, second, third);
        cluster.runFor(LONG);
        cluster.target().setFaulty(false);
        // The pause after a failure may still last.
        cluster.runFor(LONG);
        awaitRestored("account");
    }

    @Test
    void corruptBackupBeginsNoEmptyCluster() {
        cluster.target()
                .objects()
                .replaceAll((name, content) -> name.contains("/snapshots/") ? new byte[100] : content);
        start(first, second, third);
        assertNobodyRuns();
    }

    @Test
    void backupOfAnotherClusterIsNotRestored() {
        cluster.setFlag("--initial-cluster-token=staging");
        start(first, second, third);

        assertNobodyRuns();
    }

    /** As after a migration, neither the cluster ID nor a member ID can be derived from the flags. */
    @Test
    void clusterWithOtherIdsRestoresOnlyItsOwnBackup() {
        cluster.target().objects().clear();
        List.of("--initial-cluster-token=old", "--restore-if-empty=false", "--backup-to=")
                .forEach(cluster::setFlag);
        start(first, second, third);
        write("account");
        cluster.machines().forEach(cluster::kill);
        List.of("--initial-cluster-token=new", "--restore-if-empty", "--backup-to=" + SimTarget.URL)
                .forEach(cluster::setFlag);
        start(first, second, third);
        write("later");

        cluster.machines().forEach(this::wipe);
        cluster.setFlag("--initial-cluster-token=staging");
        start(first, second, third);
        assertNobodyRuns();

        cluster.machines().forEach(this::wipe);
        cluster.setFlag("--initial-cluster-token=new");
        start(first, second, third);
        awaitRestored("account", "later");
    }

    @Test
    void overlappingHistoriesAreNotRestored() {
        var objects = cluster.target().objects();
        Map.copyOf(objects)
                .forEach((name, content) ->
                        objects.put(name.replaceFirst("Z-\\p{XDigit}{16}", "Z-0000000000000001"), content));
        start(first, second, third);

        assertNobodyRuns();
    }

    @Test
    void volumesThatArriveDuringTheRestoreWin() {
        start(first, second, third);
        cluster.await(() -> first.files().containsKey(Path.of("/data", OfflineTools.RESTORING)));
        for (var machine : List.of(second, third)) {
            cluster.kill(machine);
            machine.setFiles(volumes.get(cluster.machines().indexOf(machine)));
            start(machine);
        }

        cluster.await(() -> cluster.members().size() == 3);
        assertThat(cluster.actions("restore-backup")).isZero();
        assertThat(cluster.members()).allMatch(member -> member.keys().revision() <= lastRevision);
        assertThat(first.files()).doesNotContainKey(Path.of("/data", OfflineTools.RESTORING));
    }

    /** At each change of the disk, the power fails during {@code kvorumutl restore}. */
    @Test
    void interruptedRestoreIsNeverTakenForAnEmptyDirectory() throws IOException {
        List.of("--restore-if-empty=false", "--auto-repair=false").forEach(cluster::setFlag);
        int refusals = 0;
        boolean done = false;
        for (int changes = 0; !done; changes++) {
            var machine = cluster.alone(240);
            machine.environment().disk().cutPowerAfter(changes);
            try (var backup = machine.readBackup()) {
                machine.restore(backup, backup.plan(new RecoveryTarget.Latest(), ""));
                done = true;
            } catch (PowerFailure | IOException e) {
                assertThat(machine.environment().disk().isPowerOff()).isTrue();
            }
            machine.environment().crash();
            boolean hasFiles = !machine.files().isEmpty();
            var refusal = machine.start();
            if (refusal.isPresent()) {
                assertThat(refusal.get()).contains("unfinished restore");
                refusals++;
            } else if (hasFiles) {
                machine.hasNewMember();
                cluster.await(() -> machine.member().isPresent());
                assertThat(machine.member().orElseThrow().keys().revision()).isEqualTo(lastRevision);
            }
            cluster.kill(machine);
        }
        assertThat(refusals).isGreaterThan(10);
    }

    @Test
    void membersWithoutTheFlagWaitAndJoin() {
        start(first);
        cluster.setFlag("--restore-if-empty=false");
        start(second, third);
        awaitRestored("account");
    }

    @Test
    void oneMemberWithTheFlagKeepsTheOthersFromBootstrap() {
        start(third);
        cluster.setFlag("--restore-if-empty=false");
        start(first, second);
        assertNobodyRuns();
    }

    @Test
    void restoredMemberThatIsEmptiedAgainMakesAnotherCluster() {
        start(first, second, third);
        long clusterId = cluster.leader().clusterId();
        cluster.await(() -> first.lastMembers().size() == 2);
        cluster.machines().forEach(this::wipe);
        start(first, second, third);
        awaitRestored("account");
        assertThat(cluster.leader().clusterId()).isNotEqualTo(clusterId);
    }

    @Test
    void emptiedFirstMemberDoesNotRestoreBesideOneWithData() {
        start(first, second, third);
        awaitRestored("account");
        long clusterId = cluster.leader().clusterId();
        wipe(first);
        wipe(second);
        start(first, second);
        cluster.runFor(LONG);
        assertThat(cluster.members()).singleElement().matches(member -> member.clusterId() == clusterId);
    }

    /** Each attempt comes one change of the disk further, and begins on the remains of the one before. */
    @Test
    void powerMayFailAtAnyStep() {
        start(second, third);
        int crashes = 0;
        while (cluster.members().isEmpty()) {
            if (!first.isRunning()) {
                cluster.kill(first);
                start(first);
                first.crashSoon(crashes++);
            }
            cluster.await(() -> !cluster.members().isEmpty() || !first.isRunning());
        }
        first.disk().keepPower();
        assertThat(crashes).isGreaterThan(20);
        awaitRestored("account");
    }

    private void write(String key) {
        assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), key, 3)))
                .isTrue();
        lastRevision = cluster.leader().status().revision();
        cluster.runFor(Duration.ofSeconds(10));
    }

    private void wipe(Machine machine) {
        cluster.kill(machine);
        machine.setFiles(Map.of());
    }

    private static void start(Machine... machines) {
        for (var machine : machines) {
            assertThat(machine.start()).isEmpty();
        }
    }

    private void assertNobodyRuns() {
        cluster.runFor(LONG);
        assertThat(cluster.members()).isEmpty();
        assertThat(cluster.machines()).allMatch(machine -> machine.process().isEmpty());
    }

    private void awaitRestored(String... keys) {
        cluster.await(() -> cluster.members().size() == 3 && cluster.actions("promote") == 2);
        long clusterId = cluster.leader().clusterId();
        for (var member : cluster.members()) {
            assertThat(member.clusterId()).isEqualTo(clusterId);
            assertRestored(member, keys);
        }
    }

    private void assertRestored(KvorumMember member, String... keys) {
        var store = Machine.storeOf(member);
        assertThat(store.revision()).isGreaterThanOrEqualTo(lastRevision + 1_000_000_000);
        assertThat(store.compactRevision()).isEqualTo(store.revision());
        var all = (RangeResult.Rows) store.range(RangeRequest.of(Bytes.utf8("a"), Bytes.utf8("z")));
        assertThat(all.kvs())
                .map(pair -> KeyValue.decode(pair).key().toStringUtf8())
                .containsExactly(keys);
    }
}
