// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.extension.MemberExtensionFactory;
import org.kvorum.api.extension.RecoveringMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.PutRequest;
import org.kvorum.server.start.MemberParts;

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
    void firstMemberOfAGrownClusterFindsItsPendingReplacement() {
        var cluster = new ScriptedCluster(SCENARIO, Sabotage.NONE, machine -> {
            machine.setFiles(Map.of(Path.of("/members"), Bytes.utf8(World.initialMembers(3) + "\n")));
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
    void loneInitialMemberNeverBootstrapsTheSameClusterTwice() {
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
        machine.setCorrupt(true);
        for (var path : disk.files()) {
            if (path.toString().endsWith(ending)) {
                disk.setContent(path, null);
            }
        }
        cluster.await(() -> cluster.actions(action) == 1);
    }

    /** The member may exit at the error. If it stays, it must not keep anything that its repair needs. */
    @Test
    @Tag("full")
    void storeIsRebuiltAfterAnIoErrorAtAnyStepOfTheStart() {
        // The last run has no fault, because it has too few steps.
        boolean failed = true;
        for (int step = 0; failed; step++) {
            var cluster = new ScriptedCluster(SCENARIO, Sabotage.NONE);
            for (int i = 0; i < 20; i++) {
                assertThat(cluster.succeeds(ScriptedCluster.put(cluster.leader(), "k" + i, 10)))
                        .isTrue();
            }
            cluster.runFor(Duration.ofSeconds(1));
            var machine = cluster.machines().get(0);
            var disk = machine.environment().disk();
            cluster.kill(machine);
            disk.setContent(Database.FILE, Arrays.copyOf(disk.contentOf(Database.FILE), 8192));
            machine.setCorrupt(true);
            machine.disk().failOnceAfter(step);
            assertThat(machine.start()).isEmpty();
            machine.disk().failOnceAfter(-1);
            failed = machine.disk().hasFailed();
            if (!machine.isRunning()) {
                assertThat(machine.start()).isEmpty();
            }
            assertThatCode(() -> cluster.await(() -> cluster.actions("rebuild-store") == 1))
                    .as("step %d", step)
                    .doesNotThrowAnyException();
        }
    }

    /**
     * An initial member may have voted before the member list shows its start. The mutant hides that it is an initial
     * member, so it takes its ID again. The check must notice that, although the member that still campaigns in that
     * term is not the one that got the vote.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void voteIsNotForgottenWhileAnyMemberCampaignsInItsTerm(boolean mutant) {
        var unstarted = new HashSet<Long>();
        var sabotage = new Sabotage() {
            @Override
            public MemberExtensionFactory onRepair(MemberExtensionFactory repairs) {
                var hiding = Mutant.answers(
                        repairs,
                        (method, response) -> method.equals("members")
                                ? response.thenApply(list -> hideStart((PeerClient.MemberList) list, unstarted, mutant))
                                : response);
                return Mutant.recoveries(
                        hiding,
                        (idle, repair) -> repair.recover(
                                Interception.wrap(RecoveringMember.class, idle, (method, arguments, call) -> {
                                    unstarted.removeIf(id -> method.equals("proposeStart"));
                                    return call.with(arguments);
                                })));
            }
        };
        var cluster = new ScriptedCluster(SCENARIO.with(Scenario.MEMBERS, 5).with(Scenario.PRE_VOTE, true), sabotage);
        var followers = new ArrayList<>(cluster.machines());
        followers.remove(cluster.machineOf(cluster.leader()));
        long term = cluster.leader().term();
        var voter = followers.stream()
                .filter(each -> cluster.network().hasVoted(each.name(), term))
                .findFirst()
                .orElseThrow();
        followers.remove(voter);
        cluster.machines()
                .forEach(each ->
                        cluster.network().cut(each.name(), followers.get(0).name()));
        cluster.runFor(Duration.ofSeconds(3));
        unstarted.add(voter.lastId());

        empty(cluster, voter);
        cluster.await(() -> voter.hasNewMember() || voter.process().isPresent());

        var violations = new ArrayList<String>();
        cluster.network().checkVote(voter, violations::add);
        cluster.runFor(Duration.ofSeconds(1));
        assertThat(violations).hasSize(mutant ? 1 : 0);
    }

    private static PeerClient.MemberList hideStart(PeerClient.MemberList list, Set<Long> ids, boolean hideName) {
        return new PeerClient.MemberList(
                list.clusterId(),
                list.members().stream()
                        .map(each -> ids.contains(each.id())
                                ? new MemberInfo(
                                        each.id(), hideName ? "" : each.name(), each.peerUrls(), List.of(), false)
                                : each)
                        .toList());
    }

    private static void empty(ScriptedCluster cluster, Machine machine) {
        cluster.kill(machine);
        machine.setFiles(Map.of());
        assertThat(machine.start()).isEmpty();
    }

    private static Sabotage wrongValueOn(String name) {
        return new Sabotage() {
            @Override
            public MemberParts on(MemberParts parts, String machine) {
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
