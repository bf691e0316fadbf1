// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.PutRequest;
import org.kvorum.server.start.Parts;

/** Repairs in situations that random faults do not reach. */
final class RepairSimTest {
    private static final Bytes KEY = Bytes.utf8("account");
    private static final Scenario SCENARIO = Mixture.repairs()
            .and(Scenario.SNAPSHOT_COUNT, 15)
            .and(Scenario.CATCH_UP_ENTRIES, 1)
            .of(1);

    @Test
    void wrongLeaderSendsNoCopyThatWouldOutvoteTheRightMember() {
        var cluster = new ScriptedCluster(SCENARIO, wrongValueOn("m2"));
        var wrong = cluster.machines().get(1);
        var behind = cluster.machines().get(2);
        cluster.kill(behind);
        cluster.runFor(Duration.ofSeconds(5));
        for (int i = 0; i < 40; i++) {
            assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), i == 0 ? "account" : "other", 3)))
                    .isTrue();
        }
        // After its restart, it has no log for the member that is behind.
        cluster.kill(wrong);
        assertThat(wrong.start()).isEmpty();
        cluster.runFor(Duration.ofSeconds(5));
        assertThat(cluster.succeeds(cluster.leader().maintenance().moveLeader(wrong.lastId(), Caller.process())))
                .isTrue();

        assertThat(behind.start()).isEmpty();
        cluster.runFor(Duration.ofMinutes(1));

        assertThat(cluster.members().get(0).maintenance().alarms(0)).isNotEmpty();
        assertThat(cluster.members().get(0).fault()).isEmpty();
        assertThat(behind.process().orElseThrow().status().revision()).isEqualTo(1);
    }

    @Test
    void firstMemberOfAGrownClusterFindsItsVacancy() {
        var cluster = new ScriptedCluster(SCENARIO, Sabotage.NONE, machine -> {
            var all = "m1=%s,m2=%s,m3=%s".formatted(World.peerUrl(1), World.peerUrl(2), World.peerUrl(3));
            machine.setFiles(Map.of(Path.of("/members"), Bytes.utf8(all)));
            machine.setOwnFlags(
                    machine.name().equals("m1")
                            ? "--initial-cluster=m1=" + World.peerUrl(1)
                            : "--members-file=/members");
        });
        var first = cluster.machines().get(0);
        long clusterId = cluster.leader().clusterId();
        cluster.await(() -> cluster.actions("promote") == 2);
        cluster.runFor(Duration.ofSeconds(1));

        empty(cluster, first);
        cluster.await(() -> cluster.machines().get(1).lastMembers().size() == 2);
        empty(cluster, first);

        cluster.await(() -> cluster.actions("promote") == 3);
        assertThat(cluster.members()).hasSize(3).allMatch(member -> member.clusterId() == clusterId);
    }

    @Test
    void learnerThatAppliesOldMemberListsWaitsForItsOwn() {
        var cluster = new ScriptedCluster(SCENARIO.with(Scenario.SNAPSHOT_COUNT, 10_000), Sabotage.NONE);
        for (int i = 0; i < 4; i++) {
            assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), "large", 700_000)))
                    .isTrue();
        }
        var machine = cluster.machines().get(0);
        long oldId = machine.lastId();
        empty(cluster, machine);
        cluster.await(() -> 0 < cluster.members().size()
                && machine.lastId() != oldId
                && !machine.lastMembers().isEmpty());
        machine.stallLoop(Faults.APPLY_LOOP, Duration.ofSeconds(3));
        cluster.await(() -> cluster.actions("promote") == 1);
    }

    @Test
    void loneFounderNeverFoundsTheSameClusterTwice() {
        var cluster = new ScriptedCluster(SCENARIO, Sabotage.NONE);
        var first = cluster.machines().get(0);
        cluster.machines().forEach(cluster::kill);
        cluster.setFlag("--initial-cluster=m1=" + World.peerUrl(1));
        empty(cluster, first);
        long clusterId = cluster.leader().clusterId();
        empty(cluster, first);
        assertThat(cluster.leader().clusterId()).isNotEqualTo(clusterId);
    }

    @ParameterizedTest
    @CsvSource({".wal, promote", "/db, rebuild-store"})
    void filesThatAreDeletedUnderARunningMemberAreReplaced(String ending, String action) {
        var cluster = new ScriptedCluster(SCENARIO, Sabotage.NONE);
        var machine = cluster.machines().get(0);
        var disk = machine.environment().disk();
        machine.setDamaged(true);
        for (var path : disk.files()) {
            if (path.toString().endsWith(ending)) {
                disk.setContent(path, null);
            }
        }
        cluster.await(() -> cluster.actions(action) == 1);
    }

    private static void empty(ScriptedCluster cluster, Machine machine) {
        cluster.kill(machine);
        machine.setFiles(Map.of());
        assertThat(machine.start()).isEmpty();
    }

    private static Sabotage wrongValueOn(String name) {
        return new Sabotage() {
            @Override
            public Parts on(Parts parts, String machine) {
                return !machine.equals(name)
                        ? parts
                        : parts.with(Mutant.stores(
                                parts,
                                (method, arguments, call) -> method.equals("put")
                                                && arguments[0] instanceof PutRequest put
                                                && put.key().equals(KEY)
                                        ? call.with(new PutRequest(KEY, Bytes.utf8("900"), 0, false, false, false))
                                        : call.with(arguments)));
            }
        };
    }
}
