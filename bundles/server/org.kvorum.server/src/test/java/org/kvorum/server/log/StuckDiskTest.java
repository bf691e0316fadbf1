// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.server.log.DrivenLoop.TICK;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Entry;
import org.kvorum.raft.Message;

/** A member whose disk does not respond. */
final class StuckDiskTest {
    private static DrivenLoop start(Long... voters) {
        var member = new DrivenLoop(1, voters);
        member.loop.start(Duration.ZERO);
        return member;
    }

    private static DrivenLoop startAlone() {
        var member = start(1L);
        while (!member.unwritten.isEmpty() || !member.loop.view().decidesAlone()) {
            member.completeWrites();
            member.simulation.runFor(TICK);
        }
        return member;
    }

    /** Otherwise, the health checks of a lone member would succeed, because it reads without the disk. */
    @Test
    void aloneAnswersNoLinearizableReads() {
        var member = startAlone();
        member.loop.propose(new Proposal.Untracked(Bytes.utf8("put")));
        member.run();
        for (int i = 0; i < 10; i++) {
            assertThat(member.loop.view().decidesAlone()).isTrue();
            member.simulation.runFor(TICK);
        }
        member.loop.readIndex(Bytes.utf8("read"));
        member.run();
        assertThat(member.loop.view().decidesAlone()).isFalse();
        assertThat(member.reads).isEmpty();

        member.completeWrites();
        member.loop.readIndex(Bytes.utf8("read again"));
        member.run();
        assertThat(member.loop.view().decidesAlone()).isTrue();
        assertThat(member.reads).hasSize(1);
    }

    @Test
    void aloneCollectsProposalsDuringAWrite() {
        var member = startAlone();
        proposeOneByOne(member, 4);
        assertThat(entriesOfEachWrite(member)).containsExactly(1);

        member.completeWrites();
        assertThat(entriesOfEachWrite(member)).containsExactly(3);
    }

    /** Otherwise, proposals that have timed out would fill the memory. */
    @Test
    void aloneStopsCollectingProposals() {
        var member = startAlone();
        proposeOneByOne(member, 4);

        member.simulation.runFor(TICK.multipliedBy(10));
        assertThat(entriesOfEachWrite(member)).containsExactly(1, 3);
    }

    private static void proposeOneByOne(DrivenLoop member, int count) {
        for (int i = 0; i < count; i++) {
            member.loop.propose(new Proposal.Untracked(Bytes.utf8("put")));
            member.run();
        }
    }

    private static List<Integer> entriesOfEachWrite(DrivenLoop member) {
        return member.unwritten.stream()
                .map(ready -> ready.entries().size())
                .filter(entries -> entries > 0)
                .toList();
    }

    @Test
    void stillForwardsProposalsToTheLeader() {
        var member = start(1L, 2L, 3L);
        member.loop.receive(new Message.Append(1, 2, 1, 0, 0, List.of(Entry.normal(1, 1, Bytes.utf8("entry"))), 0));
        member.run();

        member.loop.propose(new Proposal.Untracked(Bytes.utf8("put")));
        member.run();
        assertThat(member.sent).isEmpty();
        for (int i = 0; i < 10; i++) {
            member.loop.receive(new Message.Heartbeat(1, 2, 1, 0, Bytes.EMPTY));
            member.simulation.runFor(TICK);
        }

        assertThat(member.sent).anyMatch(Message.Propose.class::isInstance);
    }
}
