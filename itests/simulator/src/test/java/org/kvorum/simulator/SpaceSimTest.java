// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.LinkedHashSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MaintenanceStatus;
import org.kvorum.api.member.SpaceStatus.Limit;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.CompactionRequest;

/** Fills a cluster, and watches what its members say and do about it. */
@Tag("full")
final class SpaceSimTest {
    private static final int QUOTA = 1 << 20;
    private static final int VALUE = 8000;

    @Test
    void fastFillingIsForecastWithItsPrefix() {
        var cluster = new ScriptedCluster(1, 4 * QUOTA, false);
        var member = cluster.leader();
        for (int second = 0; second < 25; second++) {
            assertThat(cluster.succeeds(ScriptedCluster.put(member, "/hot/key", 2 * VALUE)))
                    .isTrue();
            cluster.runFor(Duration.ofSeconds(1));
        }
        var space = member.diagnostics().space();
        assertThat(space.of(Limit.QUOTA).orElseThrow().secondsUntilFull()).isBetween(180L, 300L);
        assertThat(space.of(Limit.DISK).orElseThrow().freeBytes()).isBetween(200L << 20, 256L << 20);
        assertThat(space.prefixes().get(0).prefix()).isEqualTo(Bytes.utf8("/hot/"));
        assertThat(space.prefixes().get(0).historyBytes()).isGreaterThan(20L * VALUE);

        cluster.runFor(Duration.ofSeconds(40));
        assertThat(member.diagnostics().space().soonest()).isEmpty();
    }

    @Test
    void withoutTheFlagAnOperatorCompactsAndDefragmentsDuringTheAlarm() {
        var cluster = new ScriptedCluster(1, QUOTA, false);
        var member = fill(cluster);
        compact(cluster);
        cluster.runFor(Duration.ofSeconds(20));
        assertThat(member.status().dbSizeBytes()).isGreaterThan(QUOTA / 2);

        assertThat(cluster.succeeds(member.maintenance().defragment(Caller.process())))
                .isTrue();
        assertThat(member.status().dbSizeBytes()).isLessThan(QUOTA / 4);
        assertThat(member.status().alarms()).isNotEmpty();
    }

    @Test
    void aRetentionEndsTheAlarmWithoutAnOperator() {
        var cluster = new ScriptedCluster(1, QUOTA, true, "--auto-compaction-retention=10s");
        awaitWrites(cluster, fill(cluster));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void afterACompactionMembersDefragmentInTurnAndClearTheAlarm(long seed) {
        var cluster = new ScriptedCluster(seed, QUOTA, true);
        var member = fill(cluster);
        cluster.runFor(Duration.ofSeconds(20));
        assertThat(member.status().alarms()).isNotEmpty();
        assertThat(member.keys().compactRevision()).isEqualTo(-1);
        assertThat(cluster.actions("clear-nospace")).isZero();

        // A defragmentation must last long enough to meet another one.
        cluster.machines().forEach(machine -> machine.slowLoop("kvorum-commit", Duration.ofMillis(400)));
        compact(cluster);
        var order = new LinkedHashSet<KvorumMember>();
        cluster.await(() -> {
            var active = cluster.members().stream()
                    .filter(SpaceSimTest::isDefragmenting)
                    .toList();
            assertThat(active).hasSizeLessThan(2);
            order.addAll(active);
            return member.status().alarms().isEmpty();
        });
        assertThat(order).hasSize(3).last().isEqualTo(member);
        awaitWrites(cluster, member);
    }

    @Test
    void theAlarmOfARemovedMemberIsCleared() {
        var cluster = new ScriptedCluster(1, QUOTA, true);
        var member = cluster.leader();
        assertThat(cluster.succeeds(member.propose(new AlarmRequest(1, 42, 1), Caller.process())))
                .isTrue();
        awaitWrites(cluster, member);
        cluster.runFor(Duration.ofSeconds(2));
        assertThat(cluster.actions("clear-nospace")).isOne();
    }

    @Test
    void farFromTheQuotaADefragmentationWaitsForAMemberThatIsDown() {
        var cluster = new ScriptedCluster(1, 4 * QUOTA, true);
        var member = cluster.leader();
        for (int i = 0; i < 100; i++) {
            assertThat(cluster.succeeds(ScriptedCluster.put(member, "key", VALUE)))
                    .isTrue();
        }
        var down = cluster.machineOf(cluster.members().stream()
                .filter(each -> !each.isLeader())
                .findFirst()
                .orElseThrow());
        down.kill();
        compact(cluster);
        cluster.runFor(Duration.ofSeconds(30));
        assertThat(cluster.actions("defragment")).isZero();

        assertThat(down.start()).isEmpty();
        cluster.await(() -> cluster.actions("defragment") == 3);
        cluster.await(
                () -> cluster.members().stream().allMatch(each -> each.status().dbSizeBytes() < QUOTA / 4));
    }

    private static boolean isDefragmenting(KvorumMember member) {
        var own = member.diagnostics().repairs().reports().get(member.memberId());
        return own != null && own.maintenance().defragmentation() == MaintenanceStatus.Defragmentation.ACTIVE;
    }

    /** Writes one key until the alarm is raised; returns the leader. */
    private static KvorumMember fill(ScriptedCluster cluster) {
        var leader = cluster.leader();
        while (leader.status().alarms().isEmpty()) {
            cluster.succeeds(ScriptedCluster.put(leader, "key", VALUE));
        }
        return leader;
    }

    private static void compact(ScriptedCluster cluster) {
        var leader = cluster.leader();
        var compaction = new CompactionRequest(leader.status().revision(), false);
        assertThat(cluster.succeeds(leader.propose(compaction, Caller.process())))
                .isTrue();
    }

    private static void awaitWrites(ScriptedCluster cluster, KvorumMember member) {
        cluster.await(() -> member.status().alarms().isEmpty());
        assertThat(cluster.succeeds(ScriptedCluster.put(member, "key", VALUE))).isTrue();
    }
}
