// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.KeyAccess;

/** A member that has not applied {@code auth enable} yet must not take authentication for disabled. */
@Tag("full")
final class UnknownUsersSimTest {
    private static final ApiMethod PAGE = new ApiMethod("plugin/Page", false, MethodAccess.ROOT);
    private static final AdmissionRequest SETTINGS = AdmissionRequest.withoutKeys(PAGE, "");
    private static final AdmissionRequest KEYS =
            new AdmissionRequest(PAGE, List.of(KeyAccess.read(KeyRange.prefix(Bytes.EMPTY))), () -> "");

    @ParameterizedTest
    @CsvSource({"true, 5", "true, 10000", "false, 5", "false, 10000"})
    void newMemberRefusesAtEveryStepOfItsJoinAndOfItsRestarts(boolean durable, int snapshotCount) {
        var cluster = cluster(durable, snapshotCount);
        enableAuthentication(cluster);
        var machine = cluster.addLearner();
        // Each run comes further than the one before.
        for (int limit = 1;
                machine.process().filter(member -> member.joined().isDone()).isEmpty();
                limit *= 2) {
            restart(cluster, machine, limit, true);
        }
        cluster.runFor(Duration.ofSeconds(1));
        restart(cluster, machine, Integer.MAX_VALUE, true);
    }

    @ParameterizedTest
    @CsvSource({"true, 5", "true, 10000", "false, 5", "false, 10000"})
    void memberThatWasDownRefusesAtEveryStep(boolean durable, int snapshotCount) {
        var cluster = cluster(durable, snapshotCount);
        var machine = follower(cluster);
        cluster.kill(machine);
        enableAuthentication(cluster);
        restart(cluster, machine, Integer.MAX_VALUE, false);
    }

    @Test
    void keysOfASnapshotAreNotVisibleBeforeItsUsers() {
        var cluster = cluster(true, 5);
        var machine = follower(cluster);
        var member = machine.member().orElseThrow();
        cluster.machines().forEach(other -> cluster.network().cut(other.name(), machine.name()));
        enableAuthentication(cluster);
        long revision = cluster.leader().keys().revision();
        var admitted = new ArrayList<Boolean>();
        Machine.storeOf(member).addListener((changed, events) -> admitted.add(admits(member, KEYS)));
        cluster.network().heal();
        cluster.await(() -> member.keys().revision() == revision);
        assertThat(admitted).containsExactly(false);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void restartedMemberWithoutAQuorumServesDiagnostics(boolean durable) {
        var cluster = cluster(durable, 10_000);
        var machine = follower(cluster);
        cluster.machines().forEach(cluster::kill);
        assertThat(machine.start()).isEmpty();
        cluster.await(() -> !cluster.members().isEmpty());
        var member = machine.member().orElseThrow();
        assertThat(admits(member, SETTINGS)).isTrue();
        assertThat(admittedMethods(member)).contains(ApiMethod.STATUS, ApiMethod.INSPECT);
    }

    private static ScriptedCluster cluster(boolean durable, int snapshotCount) {
        var cluster = new ScriptedCluster(
                Mixture.faults()
                        .and(Scenario.MEMBERS, 3)
                        .and(Scenario.AUTO_REPAIR, false)
                        .and(Scenario.QUOTA_BYTES, 0)
                        .and(Scenario.DURABLE_ENGINE, durable)
                        .and(Scenario.SNAPSHOT_COUNT, snapshotCount)
                        .and(Scenario.CATCH_UP_ENTRIES, 1)
                        .of(1),
                Sabotage.NONE);
        cluster.runFor(Duration.ofSeconds(6));
        return cluster;
    }

    private static Machine follower(ScriptedCluster cluster) {
        return cluster.machineOf(cluster.members().stream()
                .filter(member -> !member.isLeader())
                .findFirst()
                .orElseThrow());
    }

    private static void enableAuthentication(ScriptedCluster cluster) {
        write(cluster);
        for (var command : List.of(
                new AuthCommand.UserAdd("root", true, ""),
                new AuthCommand.UserGrantRole("root", "root"),
                new AuthCommand.Enable())) {
            assertThat(cluster.succeeds(cluster.leader().propose(command, Caller.process())))
                    .isTrue();
        }
        write(cluster);
    }

    private static void write(ScriptedCluster cluster) {
        for (int i = 0; i < 10; i++) {
            assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), "key" + i, 1)))
                    .isTrue();
            cluster.runFor(Duration.ofMillis(200));
        }
    }

    /** Tries all methods after each step of the simulation, until the member has joined. */
    private static void restart(ScriptedCluster cluster, Machine machine, int stepsMax, boolean refusesPages) {
        cluster.kill(machine);
        assertThat(machine.start()).isEmpty();
        cluster.await(machine::hasNewMember);
        var member = machine.process().orElseThrow();
        int[] steps = {0};
        cluster.await(() -> {
            assertThat(admittedMethods(member)).isSubsetOf(ApiMethod.STATUS, ApiMethod.INSPECT);
            assertThat(admits(member, KEYS)).as("keys").isFalse();
            assertThat(refusesPages && admits(member, SETTINGS)).as("settings").isFalse();
            return member.joined().isDone() || ++steps[0] == stepsMax;
        });
    }

    private static List<ApiMethod> admittedMethods(KvorumMember member) {
        return ApiMethod.all().stream()
                .filter(method -> method.access() != MethodAccess.EVERYBODY)
                .filter(method -> admits(member, AdmissionRequest.withoutKeys(method, "")))
                .toList();
    }

    private static boolean admits(KvorumMember member, AdmissionRequest request) {
        return !member.admit(request, Caller.unknown(), () -> CompletableFuture.completedFuture(true))
                .isCompletedExceptionally();
    }
}
