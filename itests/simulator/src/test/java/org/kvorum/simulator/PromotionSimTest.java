// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.MemberChange;

/** A client can use a member as soon as its promotion has succeeded, although a new member is slow. */
@Tag("full")
final class PromotionSimTest {
    @SuppressWarnings("NullAway.Init")
    private ScriptedCluster cluster;

    @SuppressWarnings("NullAway.Init")
    private Machine learner;

    private void start(long seed) {
        cluster = new ScriptedCluster(seed, 0, false);
        // etcd's rule: the members must have been connected for five seconds.
        cluster.runFor(Duration.ofSeconds(6));
        learner = cluster.addLearner();
        assertThat(learner.start()).isEmpty();
        cluster.await(() -> cluster.members().size() == 4);
        cluster.runFor(Duration.ofSeconds(1));
    }

    private CompletableFuture<MemberChange> promoteAt(int voter) {
        return cluster.members().get(voter).cluster().promoteMember(learner.lastId(), Caller.process());
    }

    @Test
    void promotedMemberAcceptsTheNextRequest() {
        start(1);
        var loops = learner.environment().loopNames();
        var refused = new ArrayList<String>();
        long seed = 0;
        for (var loop : loops) {
            for (int voter = 0; voter < 3; voter++) {
                start(++seed);
                var stall = Duration.ofMillis(seed * 137 % 800);
                learner.stallLoop(loop, stall);

                assertThat(cluster.succeeds(promoteAt(voter))).isTrue();

                if (!cluster.succeeds(ScriptedCluster.put(learner.member().orElseThrow(), "k", 1))) {
                    refused.add("seed " + seed + ": " + loop + " stalled for " + stall);
                }
            }
        }
        assertThat(loops).contains(Machine.RAFT_LOOP);
        assertThat(refused).isEmpty();
    }

    /** As in etcd, the quorum decides. */
    @ParameterizedTest
    @ValueSource(strings = {"killed", "cut off", "stalled"})
    void promotionSucceedsWithoutTheLearner(String fault) {
        start(1);
        switch (fault) {
            case "killed" -> cluster.kill(learner);
            case "cut off" ->
                cluster.machines().forEach(each -> cluster.network().cut(each.name(), learner.name()));
            default -> learner.stallLoop(Machine.RAFT_LOOP, Duration.ofMinutes(1));
        }

        var promotion = promoteAt(0);
        cluster.runFor(Duration.ofMillis(fault.equals("killed") ? 200 : 1200));

        assertThat(promotion).isCompleted();
    }
}
