// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.server.LocalCluster.await;
import static org.kvorum.server.LocalCluster.get;
import static org.kvorum.server.LocalCluster.put;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberCheck;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.Command;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;

/** A member with a thread that does not run keeps its promises: no stale read, no lost lease, no false health. */
@Tag("full")
final class StalledMemberTest {
    private static final long LEASE = 7;
    private static final String APPLIER = "kvorum-apply";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Test
    void theOnlyVoterReadsWhatAPromotedLearnerHasAcknowledged() throws Exception {
        try (var cluster = new LocalCluster(directory).with("election-timeout", "5000");
                var stalls = new Stalls(cluster)) {
            var leader = cluster.found("a").member("a");
            get(leader.cluster().addMember(List.of(cluster.url("b")), true, Caller.process()));
            var learner = cluster.join("b");
            put(leader, "x", "old");
            assertThatThrownBy(() -> put(learner, "x", "refused"))
                    .hasMessageContaining(ErrorCode.LEARNER_UNSUPPORTED.text());
            assertThatThrownBy(() -> get(learner.cluster().removeMember(leader.memberId(), Caller.process())))
                    .hasMessageContaining(ErrorCode.LEARNER_UNSUPPORTED.text());
            get(learner.linearizableRead());

            stalls.stall(leader, APPLIER);
            var promotion = leader.cluster().promoteMember(learner.memberId(), Caller.process());
            while (learner.status().learner()) {
                if (promotion.isCompletedExceptionally()) {
                    promotion = leader.cluster().promoteMember(learner.memberId(), Caller.process());
                }
                get(learner.linearizableRead());
            }
            put(learner, "x", "new");
            var read = leader.keys()
                    .range(
                            new RangeRequest(Bytes.utf8("x"), Bytes.EMPTY, 0, 0, 0, 0, false, false, false, 0, 0, 0, 0),
                            Caller.process());
            assertThat(read).isNotDone();
            stalls.release();

            assertThat(((RangeResult.Rows) get(read)).revision()).isEqualTo(3);
        }
    }

    @Test
    void aLoneMemberFailsItsChecksAndKeepsItsLeasesUntilItsApplierRunsAgain() throws Exception {
        try (var cluster = new LocalCluster(directory);
                var stalls = new Stalls(cluster)) {
            var member = cluster.found("a").member("a");
            get(propose(member, new LeaseGrantRequest(4, LEASE)));
            stalls.stall(member, APPLIER);
            var unused = propose(member, new PutRequest(Bytes.utf8("k"), Bytes.EMPTY, 0, false, false, false));
            await(() -> member.status().appliedIndex() < member.status().committedIndex());

            await(() -> member.fault().isPresent());
            for (var check : List.of(MemberCheck.SERIALIZABLE_READ, MemberCheck.LINEARIZABLE_READ)) {
                assertThat(check.run(member).getNow(null)).get().asString().contains(APPLIER);
            }
            // The lease would have expired by now, and the renewal does not wait for the put.
            assertThat(get(member.leases().renewLease(LEASE, Caller.process()))).isEqualTo(4);

            stalls.release();
            await(() -> member.fault().isEmpty());
            assertThat(get(MemberCheck.LINEARIZABLE_READ.run(member))).isEmpty();
            await(() -> !member.leases().lessor().exists(LEASE));
        }
    }

    @Test
    void aMemberWhoseDisksHangIsLiveUntilItsApplierHangsToo() throws Exception {
        try (var cluster = new LocalCluster(directory);
                var stalls = new Stalls(cluster)) {
            var member = cluster.found("a").member("a");
            put(member, "k", "v");
            stalls.stall(member, "kvorum-wal");
            stalls.stall(member, "kvorum-commit");

            await(() -> member.fault().isPresent());
            assertThat(get(MemberCheck.SERIALIZABLE_READ.run(member))).isEmpty();
            assertThat(get(MemberCheck.LINEARIZABLE_READ.run(member))).isPresent();

            stalls.stall(member, APPLIER);
            await(() -> MemberCheck.SERIALIZABLE_READ.run(member).join().isPresent());
            assertThat(get(MemberCheck.SERIALIZABLE_READ.run(member)))
                    .get()
                    .asString()
                    .contains(APPLIER);
        }
    }

    @Test
    void aRenewalWaitsForARevokeThatAnotherMemberHasAcknowledged() throws Exception {
        try (var cluster = new LocalCluster(directory).with("election-timeout", "5000");
                var stalls = new Stalls(cluster)) {
            var leader = cluster.found("a", "b").leader();
            get(propose(leader, new LeaseGrantRequest(600, LEASE)));
            stalls.stall(leader, APPLIER);
            get(propose(cluster.follower(), new LeaseRevokeRequest(LEASE)));

            var renewal = leader.leases().renewLease(LEASE, Caller.process());
            assertThatThrownBy(() -> renewal.get(1, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
            stalls.release();

            assertThat(get(renewal)).isZero();
        }
    }

    @Test
    void aLeaderWhoseDatabaseHangsHandsOver() throws Exception {
        try (var cluster = new LocalCluster(directory);
                var stalls = new Stalls(cluster)) {
            var leader = cluster.found("a", "b", "c").leader();
            var follower = cluster.follower();
            stalls.stall(leader, "kvorum-commit");

            await(() -> leader.fault().isPresent() && leader.leader() != 0 && !leader.isLeader());
            await(() -> follower.leader() != 0 && follower.leader() != leader.memberId());
            assertThat(follower.fault()).isEmpty();
        }
    }

    private static CompletableFuture<?> propose(KvorumMember member, Command command) {
        return member.propose(command, Caller.process());
    }
}
