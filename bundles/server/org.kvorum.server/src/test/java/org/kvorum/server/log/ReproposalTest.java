// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Entry;
import org.kvorum.raft.Message;

/** Which writes a member proposes again after an election: see docs/internals/decisions/0017. */
final class ReproposalTest {
    private static final long ETCD = 3;

    private final DrivenLoop member = new DrivenLoop(1, 1L, 2L, ETCD);
    private final Proposals<String> proposals = new Proposals<>(
            member.environment.ticker(),
            member.events,
            Duration.ofMinutes(1),
            since -> ErrorCode.TIMEOUT,
            Metrics.none());

    private CompletableFuture<String> write(long id) {
        return write(id, null, true);
    }

    private CompletableFuture<String> write(long id, @Nullable ClientCall call, boolean repeatable) {
        var response = proposals.register(id);
        member.loop.propose(new Proposal.Tracked(Bytes.bigEndian(id), id, proposals, call, repeatable));
        member.settle();
        return response;
    }

    private void applyEntryOfTerm(long term) {
        member.loop.proposeLost(proposals, term);
        member.settle();
    }

    /** Returns the writes that were forwarded since the last call, each with the term to which it is bound, or 0. */
    private List<String> forwarded() {
        var writes = new ArrayList<String>();
        for (var message : member.sent) {
            if (message instanceof Message.Propose propose) {
                propose.entries().forEach(entry -> writes.add(entry.data().longAt(0) + " in " + propose.term()));
            }
        }
        member.sent.clear();
        return writes;
    }

    @Test
    void writeIsLostOnlyWhenAnEntryOfALaterTermIsApplied() {
        member.follow(2, 5);
        var response = write(1);
        assertThat(forwarded()).containsExactly("1 in 5");
        member.follow(2, 6);
        applyEntryOfTerm(5);
        assertThat(forwarded()).isEmpty();
        applyEntryOfTerm(6);
        assertThat(forwarded()).containsExactly("1 in 6");
        proposals.failOlderThan(6);
        assertThat(response).isNotDone();
    }

    @Test
    void lostWriteWaitsForALeaderAndIsProposedOnce() {
        member.follow(2, 5);
        var response = write(1);
        member.receive(new Message.VoteRequest(1, 2, 8, 0, 0, false, true));
        applyEntryOfTerm(6);
        applyEntryOfTerm(7);
        proposals.failOlderThan(7);
        member.follow(2, 8);
        assertThat(forwarded()).containsExactly("1 in 5", "1 in 8");
        assertThat(response).isNotDone();
    }

    /** In a hash table, the id 16 comes before 15. */
    @Test
    void writesKeepTheirOrderAcrossAnElection() {
        member.follow(2, 5);
        var responses = new ArrayList<>(List.of(write(15), write(16)));
        assertThat(forwarded()).containsExactly("15 in 5", "16 in 5");
        member.follow(2, 6);
        responses.add(write(17));
        assertThat(forwarded()).isEmpty();
        applyEntryOfTerm(6);
        assertThat(forwarded()).containsExactly("15 in 6", "16 in 6", "17 in 6");
        assertThat(responses).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void writeToAnEtcdLeaderIsNeverRepeated() {
        member.follow(ETCD, 5);
        var response = write(1);
        member.follow(2, 6);
        applyEntryOfTerm(6);
        assertThat(forwarded()).containsExactly("1 in 0");
        proposals.failOlderThan(6);
        assertThat(response).isCompletedExceptionally();
    }

    @Test
    void writeThatASnapshotMayContainIsNeverRepeated() {
        member.follow(2, 5);
        var responses = new ArrayList<>(List.of(write(1)));
        proposals.unbindAll();
        member.follow(2, 6);
        responses.add(write(2));
        assertThat(forwarded()).containsExactly("1 in 5", "2 in 6");
        applyEntryOfTerm(6);
        assertThat(forwarded()).isEmpty();
        assertThat(responses).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void canceledAndUnrepeatableWritesFail() {
        member.follow(2, 5);
        var call = new ClientCall("Put", false, "", () -> "");
        var responses = List.of(write(1, call, true), write(2, null, false));
        assertThat(forwarded()).hasSize(2);
        call.cancel();
        member.follow(2, 6);
        applyEntryOfTerm(6);
        assertThat(forwarded()).isEmpty();
        assertThat(responses).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void writeThatTimesOutWithoutALeaderIsNotProposed() {
        var response = write(1);
        member.simulation.runFor(Duration.ofSeconds(61));
        assertThat(response).isCompletedExceptionally();
        member.follow(2, 5);
        assertThat(forwarded()).isEmpty();
    }

    @Test
    void formerLeaderRepeatsItsOwnWrite() {
        member.lead(5);
        var response = write(1);
        member.follow(2, 6);
        applyEntryOfTerm(6);
        assertThat(forwarded()).containsExactly("1 in 6");
        assertThat(response).isNotDone();
    }

    @Test
    void leaderAppendsOnlyProposalsOfItsTermOrOfNone() {
        member.lead(5);
        for (long term : List.of(4L, 5L, 6L, 0L)) {
            member.receive(new Message.Propose(1, 2, term, List.of(Entry.normal(0, 0, Bytes.bigEndian(term)))));
        }
        assertThat(member.appended()).containsExactly(Bytes.bigEndian(5), Bytes.bigEndian(0));
    }

    @Test
    void decisionOfALeaderEndsWithItsTerm() {
        member.lead(5);
        member.loop.proposeAsLeader(4, Bytes.bigEndian(4));
        member.loop.proposeAsLeader(5, Bytes.bigEndian(5));
        member.settle();
        assertThat(member.appended()).containsExactly(Bytes.bigEndian(5));
        member.follow(2, 6);
        member.loop.proposeAsLeader(6, Bytes.bigEndian(6));
        member.settle();
        assertThat(forwarded()).isEmpty();
    }
}
