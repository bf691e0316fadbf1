// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.cluster.Asked.put;
import static org.kvorum.itests.process.cluster.Asked.putSoon;
import static org.kvorum.itests.process.cluster.Asked.read;
import static org.kvorum.itests.process.cluster.Asked.readLocally;
import static org.kvorum.itests.process.cluster.KvorumCluster.get;

import io.etcd.jetcd.cluster.Member;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Membership changes in a running cluster of three; every test leaves three members. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class MembershipTest {
    private KvorumCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = KvorumCluster.start(directory, 3, "--snapshot-count", "100");
        for (int i = 0; i < 300; i++) {
            put(cluster.member(0), "some/" + i, "data");
        }
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @AfterEach
    void threeMembersHoldTheSame() throws Exception {
        assertThat(cluster.list()).hasSize(3);
        assertThat(cluster.alive()).hasSize(3);
        cluster.awaitHealthy();
        Asked.assertSameHash(cluster);
    }

    @Test
    void fourthMemberJoinsAndStopsWhenItIsRemoved() throws Exception {
        var added = addSoon(false);
        assertThat(cluster.list())
                .filteredOn(entry -> entry.getName().isEmpty())
                .hasSize(1);
        added.start();
        assertThat(read(added, "some/299")).isEqualTo("data");
        put(added, "by the fourth", "v");
        // The list is not linearizable, so each member must first apply what is committed.
        cluster.awaitHealthy();
        assertThat(cluster.list()).extracting(Member::getName).contains(added.name());

        removeSoon(added);
        assertThat(added.process().awaitEnd(KvorumCluster.TIMEOUT)).isZero();
        assertThat(String.join("\n", added.process().log())).contains("removed from the cluster");
        assertThat(cluster.list()).hasSize(3);
        added.spawn();
        added.process().awaitEnd(KvorumCluster.TIMEOUT);
        assertThat(String.join("\n", added.process().log())).contains("removed from the cluster");
        cluster.forget(added);
    }

    @Test
    void learnerServesOnlyItselfUntilItIsPromoted() throws Exception {
        var learner = addSoon(true);
        var by = cluster.alive().get(0);
        Asked.assertRefused("etcdserver: too many learner members", () -> cluster.add(by, true));
        long id = cluster.idOf(learner);
        Asked.assertRefused(
                "etcdserver: can only promote a learner member which is in sync with leader",
                () -> get(by.client().getClusterClient().promoteMember(id)));
        learner.spawn();
        KvorumCluster.await(
                "the learner to have everything", () -> Optional.ofNullable(readLocally(learner, "some/299")));
        assertThat(KvorumCluster.status(learner).isLearner()).isTrue();
        Asked.assertRefused("etcdserver: rpc not supported for learner", () -> put(learner, "a", "b"));
        Asked.assertRefused("etcdserver: rpc not supported for learner", () -> read(learner, "a"));
        var leader = cluster.awaitLeader();
        Asked.assertRefused(
                "etcdserver: bad leader transferee",
                () -> get(leader.client().getMaintenanceClient().moveLeader(id)));

        KvorumCluster.await(
                "the promotion",
                () -> Optional.of(get(by.client().getClusterClient().promoteMember(id))));
        assertThat(putSoon(learner, "a", "b")).isPositive();
        cluster.awaitHealthy();
        assertThat(cluster.list()).noneMatch(Member::isLearner);
        Asked.assertRefused(
                "etcdserver: can only promote a learner member",
                () -> get(by.client().getClusterClient().promoteMember(id)));
        removeSoon(learner);
        learner.process().awaitEnd(KvorumCluster.TIMEOUT);
        cluster.forget(learner);
    }

    @Test
    void memberMovesToAnotherAddress() throws Exception {
        var moved = cluster.anyBut(cluster.awaitLeader());
        var by = cluster.anyBut(moved);
        long id = cluster.idOf(moved);
        moved.process().terminate();
        moved.setUnit(moved.unit().withHost(cluster.freshHost()));
        get(by.client()
                .getClusterClient()
                .updateMember(id, List.of(URI.create(moved.unit().peerUrl()))));
        moved.start();
        assertThat(read(moved, "some/299")).isEqualTo("data");
        assertThat(cluster.idOf(moved)).isEqualTo(id);
    }

    @Test
    void dangerousMembershipChangeIsRefused() throws Exception {
        var down = cluster.anyBut(cluster.awaitLeader());
        var by = cluster.anyBut(down);
        var healthy = cluster.anyBut(by, down);
        Asked.Request addDuplicate = () -> get(by.client()
                .getClusterClient()
                .addMember(List.of(URI.create(healthy.unit().peerUrl()))));
        awaitRefusal("all to be connected for long enough", "etcdserver: Peer URLs already exists", addDuplicate);
        Asked.assertRefused(
                "etcdserver: member not found",
                () -> get(by.client().getClusterClient().removeMember(42)));
        down.kill();
        // Until the member notices the loss, it would carry out the removal. This request can never succeed.
        awaitRefusal("the loss to be noticed", "etcdserver: unhealthy cluster", addDuplicate);
        awaitRefusal(
                "the removal to be refused",
                "etcdserver: unhealthy cluster",
                () -> get(by.client().getClusterClient().removeMember(cluster.idOf(healthy))));
        down.start();
    }

    @Test
    void memberWithoutItsDataCannotRejoinAsNew() throws Exception {
        var leader = cluster.awaitLeader();
        // Another test moves a member, whose flags then contradict each other.
        var wiped = cluster.alive().stream()
                .filter(each -> !each.equals(leader)
                        && each.unit().initialCluster().contains(each.unit().peerUrl()))
                .findFirst()
                .orElseThrow();
        wiped.kill();
        wiped.wipe();
        wiped.spawn();
        assertThat(wiped.process().awaitEnd(KvorumCluster.TIMEOUT)).isNotZero();
        assertThat(String.join("\n", wiped.process().log())).contains("has already been bootstrapped");
        removeSoon(wiped);
        cluster.forget(wiped);
        addSoon(false).start();
    }

    @Test
    void joiningWithADifferentMemberListIsRefused() throws Exception {
        var added = addSoon(false);
        var right = added.unit();
        added.setUnit(right.withInitialCluster(right.name() + "=" + right.peerUrl(), true));
        added.spawn();
        assertThat(added.process().awaitEnd(KvorumCluster.TIMEOUT)).isNotZero();
        assertThat(String.join("\n", added.process().log()))
                .containsAnyOf("could not retrieve cluster information", "member count is unequal");
        assertThat(right.dataDirectory()).doesNotExist();
        var elsewhere = right.initialCluster().replace(cluster.member(0).unit().peerUrl(), "http://127.0.0.1:9");
        added.setUnit(right.withInitialCluster(elsewhere, true));
        added.spawn();
        assertThat(added.process().awaitEnd(KvorumCluster.TIMEOUT)).isNotZero();
        assertThat(String.join("\n", added.process().log())).contains("error validating peerURLs");
        assertThat(right.dataDirectory()).doesNotExist();
        added.setUnit(right);
        added.start();
        removeSoon(added);
        added.process().awaitEnd(KvorumCluster.TIMEOUT);
        cluster.forget(added);
    }

    /** Retries a request until it is refused with this error. */
    private static void awaitRefusal(String what, String error, Asked.Request request) {
        KvorumCluster.await(what, () -> {
            try {
                Asked.assertRefused(error, request);
                return Optional.of(true);
            } catch (AssertionError notYet) {
                return Optional.empty();
            }
        });
    }

    /** Adds a member, and retries until the others have been connected for long enough. */
    private ClusterMember addSoon(boolean learner) {
        return KvorumCluster.await(
                "a member to be added",
                () -> Optional.of(cluster.add(cluster.alive().get(0), learner)));
    }

    private void removeSoon(ClusterMember gone) {
        long id = cluster.idOf(gone);
        KvorumCluster.await("a member to be removed", () -> {
            try {
                return Optional.of(
                        get(cluster.anyBut(gone).client().getClusterClient().removeMember(id)));
            } catch (ExecutionException | TimeoutException notYet) {
                return cluster.list().stream().noneMatch(entry -> entry.getId() == id)
                        ? Optional.of(true)
                        : Optional.empty();
            }
        });
    }
}
