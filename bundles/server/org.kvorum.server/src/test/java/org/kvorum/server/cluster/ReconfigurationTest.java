// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.server.LocalCluster.await;
import static org.kvorum.server.LocalCluster.get;
import static org.kvorum.server.LocalCluster.keys;
import static org.kvorum.server.LocalCluster.promote;
import static org.kvorum.server.LocalCluster.put;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.DowngradeAction;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.member.StartException;
import org.kvorum.command.ClusterVersionSet;
import org.kvorum.server.LocalCluster;
import org.kvorum.server.RunningMember;
import org.kvorum.settings.MemberSettings;

/** Membership changes of running clusters. */
@Tag("full")
class ReconfigurationTest {
    @TempDir
    private Path directory;

    private LocalCluster cluster = new LocalCluster(Path.of("."));

    private LocalCluster cluster() {
        cluster = new LocalCluster(directory);
        return cluster;
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aMemberIsAddedPromotedMadeLeaderAndRemoved() throws Exception {
        cluster().found("a", "b");
        put(cluster.leader(), "k", "v");

        var added = get(cluster.follower().cluster().addMember(List.of(cluster.url("c")), true, Caller.process()));
        long id = added.member().orElseThrow().id();
        assertThat(added.members()).hasSize(3);
        assertRefused(ErrorCode.LEARNER_NOT_READY, cluster.leader().cluster().promoteMember(id, Caller.process()));
        assertRefused(
                ErrorCode.BAD_LEADER_TRANSFEREE, cluster.leader().maintenance().moveLeader(id, Caller.process()));

        var joined = cluster.join("c");
        await(() -> cluster.leader().cluster().members().stream()
                .anyMatch(member -> member.name().equals("c")));
        assertThat(joined.memberId()).isEqualTo(id);
        assertThat(joined.status().learner()).isTrue();
        assertThat(keys(joined)).isOne();
        var promoted = promote(cluster.follower(), id);
        assertThat(promoted.member().map(MemberInfo::learner)).contains(false);
        assertRefused(
                ErrorCode.MEMBER_NOT_LEARNER, cluster.member("a").cluster().promoteMember(id, Caller.process()));

        get(cluster.leader().maintenance().moveLeader(id, Caller.process()));
        assertThat(cluster.leader().memberId()).isEqualTo(id);
        put(cluster.member("a"), "k2", "v");

        get(cluster.member("a").cluster().removeMember(id, Caller.process()));
        assertThat(get(cluster.node("c").ended())).isInstanceOf(RemovedException.class);
        cluster.forget("c");
        put(cluster.leader(), "k3", "v");
        assertThat(cluster.leader().cluster().members()).hasSize(2);
    }

    @Test
    void aDeadMemberIsReplaced() throws Exception {
        cluster().found("a", "b", "c");
        long dead = cluster.member("c").memberId();
        cluster.forget("c");
        get(cluster.leader().cluster().removeMember(dead, Caller.process()));

        get(cluster.leader().cluster().addMember(List.of(cluster.url("d")), false, Caller.process()));
        var joined = cluster.join("d");
        put(joined, "k", "v");

        assertThat(joined.cluster().members()).extracting(MemberInfo::name).containsExactlyInAnyOrder("a", "b", "d");
    }

    @Test
    void concurrentChangesAreMadeOneAfterAnother() throws Exception {
        cluster().with("max-learners", "9").found("a");
        var member = cluster.leader();
        var changes = List.of(
                member.cluster().addMember(List.of("http://127.0.0.1:1"), true, Caller.process()),
                member.cluster().addMember(List.of("http://127.0.0.1:2"), true, Caller.process()),
                member.cluster().addMember(List.of("http://127.0.0.1:3"), true, Caller.process()));

        for (var change : changes) {
            get(change);
        }

        assertThat(member.cluster().members()).hasSize(4);
    }

    @Test
    void concurrentChangesThroughAFollowerAreMadeOneAfterAnother() throws Exception {
        cluster().found("a", "b");
        var member = cluster.follower();

        for (int port = 1; port <= 10; port++) {
            var added = get(member.cluster().addMember(List.of("http://127.0.0.1:" + port), true, Caller.process()));
            get(member.cluster().removeMember(added.member().orElseThrow().id(), Caller.process()));
        }

        assertThat(member.cluster().members()).hasSize(2);
    }

    @Test
    void refusesInvalidChanges() throws Exception {
        cluster().found("a", "b");
        var member = cluster.follower();

        assertRefused(ErrorCode.MEMBER_NOT_FOUND, member.cluster().removeMember(7, Caller.process()));
        assertRefused(ErrorCode.MEMBER_NOT_FOUND, member.cluster().promoteMember(7, Caller.process()));
        assertRefused(
                ErrorCode.MEMBER_NOT_FOUND,
                member.cluster().updateMember(7, List.of("http://127.0.0.1:1"), Caller.process()));
        assertRefused(
                ErrorCode.PEER_URL_EXISTS,
                member.cluster().addMember(List.of(cluster.url("a")), false, Caller.process()));
        assertRefused(
                ErrorCode.NOT_LEADER,
                member.maintenance().moveLeader(cluster.leader().memberId(), Caller.process()));
        assertRefused(
                ErrorCode.BAD_LEADER_TRANSFEREE, cluster.leader().maintenance().moveLeader(7, Caller.process()));
        get(cluster.leader().maintenance().moveLeader(cluster.leader().memberId(), Caller.process()));
    }

    @Test
    void membersConnectToTheNewUrlOfAnUpdatedMember() throws Exception {
        cluster().with("max-learners", "9").found("a");
        var added = get(cluster.leader().cluster().addMember(List.of("http://127.0.0.1:1"), true, Caller.process()));
        long id = added.member().orElseThrow().id();

        var updated = get(cluster.leader().cluster().updateMember(id, List.of(cluster.url("b")), Caller.process()));

        assertThat(updated.member().map(MemberInfo::peerUrls)).contains(List.of(cluster.url("b")));
        assertThat(cluster.join("b").memberId()).isEqualTo(id);
    }

    @Test
    void compactionByRevisionAcceptsADurationAsItsRetention() throws Exception {
        cluster()
                .with("auto-compaction-mode", "revision")
                .with("auto-compaction-retention", "1h")
                .found("a");

        put(cluster.member("a"), "k", "v");
    }

    @Test
    void compactionContinuesWhenItsNewSettingsAreInvalid() throws Exception {
        cluster().with("auto-compaction-retention", "100ms").found("a");
        var member = (RunningMember) cluster.member("a");
        var changed = new HashMap<>(cluster.config("a", "existing").values());
        changed.put("auto-compaction-retention", "soon");

        assertThatThrownBy(() -> member.reconfigure(new MemberSettings(changed)))
                .isInstanceOf(IllegalArgumentException.class);

        for (int i = 0; i < 10; i++) {
            put(member, "k", "v" + i);
        }
        long revision = member.keys().revision();
        await(() -> revision == member.keys().compactRevision());
    }

    @Test
    void learnersArePromotedAutomaticallyIfConfigured() throws Exception {
        cluster().with("auto-promote-learners", "true").found("a");
        get(cluster.leader().cluster().addMember(List.of(cluster.url("b")), true, Caller.process()));

        cluster.join("b");

        await(() -> cluster.leader().cluster().members().stream().noneMatch(MemberInfo::learner));
    }

    @Test
    void changesAreRefusedUntilMembersHaveBeenHealthyForAWhile() throws Exception {
        cluster().with("strict-reconfig-check", "true").found("a", "b", "c");

        assertRefused(
                ErrorCode.UNHEALTHY,
                cluster.leader().cluster().addMember(List.of("http://127.0.0.1:1"), false, Caller.process()));
        assertRefused(
                ErrorCode.UNHEALTHY,
                cluster.leader().cluster().removeMember(cluster.follower().memberId(), Caller.process()));
    }

    @Test
    void theClusterVersionStaysBelowTheConfiguredMaximum() throws Exception {
        cluster().with("max-cluster-version", "3.5").found("a");

        assertThat(cluster.leader().status().clusterVersion()).isEqualTo("3.5.0");
    }

    @Test
    void aDowngradeLowersTheClusterVersionAndCancellingItRaisesIt() throws Exception {
        cluster().found("a");
        var member = cluster.leader();
        assertRefused(
                ErrorCode.WRONG_DOWNGRADE_VERSION_FORMAT,
                member.maintenance().downgrade(DowngradeAction.VALIDATE, "x", Caller.process()));
        assertRefused(
                ErrorCode.INVALID_DOWNGRADE_TARGET_VERSION,
                member.maintenance().downgrade(DowngradeAction.ENABLE, "3.5.0", Caller.process()));
        assertThat(get(member.maintenance().downgrade(DowngradeAction.VALIDATE, "3.6.9", Caller.process())))
                .isEqualTo("3.7.0");
        assertThat(get(member.maintenance().downgrade(DowngradeAction.CANCEL, "", Caller.process())))
                .isEqualTo("3.7.0");

        get(member.maintenance().downgrade(DowngradeAction.ENABLE, "3.6", Caller.process()));

        assertThat(member.maintenance().downgradeTarget()).isEqualTo("3.6.0");
        await(() -> member.status().clusterVersion().equals("3.6.0"));
        // It follows when the snapshot for the older etcd is on disk.
        await(() -> member.status().storageVersion().equals("3.6.0"));
        assertRefused(
                ErrorCode.DOWNGRADE_IN_PROGRESS,
                member.maintenance().downgrade(DowngradeAction.VALIDATE, "3.5", Caller.process()));
        get(member.maintenance().downgrade(DowngradeAction.CANCEL, "", Caller.process()));
        assertThat(member.maintenance().downgradeTarget()).isEmpty();
    }

    @Test
    void aMemberStopsIfTheClusterVersionIsTooNew() throws Exception {
        cluster().found("a");
        var newer = new ClusterVersionSet("3.8.0");

        var unused = cluster.leader().propose(newer, Caller.process());

        assertThat(get(cluster.node("a").ended()))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("the cluster runs at 3.8");
    }

    private static void assertRefused(ErrorCode error, CompletableFuture<?> future) {
        assertThatThrownBy(() -> get(future))
                .cause()
                .isInstanceOfSatisfying(
                        RequestException.class,
                        refused -> assertThat(refused.error()).isEqualTo(error));
    }
}
