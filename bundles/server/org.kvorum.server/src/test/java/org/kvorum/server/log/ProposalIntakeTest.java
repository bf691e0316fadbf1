// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfChangeType;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.Message;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftCodec;
import org.kvorum.raft.RaftConfig;
import org.kvorum.raft.RaftLog;

/** Proposals that must wait. */
final class ProposalIntakeTest {
    private static final Bytes BIG = Bytes.wrap(new byte[1 << 20]);

    private final List<ErrorCode> dropped = new ArrayList<>();
    private final ProposalIntake intake = intake();

    private static ProposalIntake intake() {
        var log = new RaftLog();
        log.loadMembership(ConfState.of(List.of(1L, 2L), List.of()));
        return new ProposalIntake(1, new Raft(RaftConfig.of(1, new Random(1)), log), 4 << 20, id -> false);
    }

    @Test
    void limitsTheNumberOfProposalsThatWaitForALeader() {
        for (int i = 0; i < 60_000; i++) {
            intake.add(new Dropped(Bytes.utf8("small"), dropped));
        }
        intake.give();

        assertThat(dropped).hasSize(10_000).containsOnly(ErrorCode.TOO_MANY_REQUESTS);
        assertThat(intake.isStranded()).isTrue();
    }

    @Test
    void limitsTheBytesOfProposalsThatWaitForALeader() {
        for (int i = 0; i < 100; i++) {
            intake.add(new Dropped(BIG, dropped));
            intake.give();
        }

        assertThat(dropped).hasSize(36).containsOnly(ErrorCode.TOO_MANY_REQUESTS);
        assertThat(intake.isStranded()).isTrue();
    }

    @Test
    void limitsTheBytesOfForwardedProposalsAndOfTheMessagesThatForwardThem() {
        var random = new Random(1);
        var log = new RaftLog();
        log.loadMembership(ConfState.of(List.of(1L, 2L, 3L), List.of()));
        var raft = new Raft(RaftConfig.of(1, random), log);
        var follower = new ProposalIntake(1, raft, 4 << 20, id -> false);
        for (int i = 0; i < 100; i++) {
            var data = BIG.slice(0, random.nextInt(BIG.length()));
            follower.add(new Dropped(data, dropped));
            follower.add(new Message.Propose(1, 3, List.of(Entry.normal(0, 0, data))));
            if (random.nextBoolean()) {
                follower.give();
            }
        }

        raft.step(new Message.Heartbeat(1, 2, 1, 0, Bytes.EMPTY));
        follower.give();

        var own = new ArrayList<Entry>();
        var others = new ArrayList<Entry>();
        for (var message : raft.ready().messages()) {
            if (message instanceof Message.Propose propose) {
                assertThat(Entry.heapBytes(propose.entries())).isLessThan(2 << 20);
                (propose.from() == 1 ? own : others).addAll(propose.entries());
            }
        }
        assertThat(own.size()).isEqualTo(100);
        assertThat(Entry.heapBytes(others)).isBetween(4L << 20, 5L << 20);
    }

    @Test
    void aLeaderAtItsLimitTakesWhatFitsAndLosesNothing() {
        for (int seed = 0; seed < 20; seed++) {
            var random = new Random(seed);
            var log = new RaftLog();
            log.loadMembership(ConfState.of(List.of(1L), List.of()));
            var raft = new Raft(RaftConfig.of(1, random).withBacklog(1000, 1 << 20), log);
            raft.campaign();
            store(raft, log);
            raft.applied(log.durableIndex());
            var leader = new ProposalIntake(1, raft, 4 << 20, id -> false);
            var data = BIG.slice(0, 100);
            for (int i = 0; i < 100; i++) {
                if (random.nextBoolean()) {
                    leader.add(new Dropped(data, dropped));
                } else {
                    leader.add(new Message.Propose(1, 2, List.of(Entry.normal(0, 0, data))));
                }
                if (i == 0 || i == 99 || random.nextInt(20) == 0) {
                    leader.give();
                }
            }
            var change = RaftCodec.encode(new ConfChange(7, ConfChangeType.ADD_NODE, 4, Bytes.EMPTY));
            leader.add(new Message.Propose(1, 2, List.of(new Entry(0, 0, EntryType.CONF_CHANGE, change))));
            leader.give();
            assertThat(store(raft, log)).isEqualTo(11);

            raft.applied(log.durableIndex());
            leader.give();
            assertThat(store(raft, log)).isEqualTo(90);
            assertThat(dropped).isEmpty();
        }
    }

    private static long store(Raft raft, RaftLog log) {
        long before = log.durableIndex();
        while (raft.hasReady()) {
            var ready = raft.ready();
            raft.appended(ready);
        }
        return log.durableIndex() - before;
    }

    private record Dropped(Bytes data, List<ErrorCode> errors) implements Proposal {
        @Override
        public boolean isWanted() {
            return true;
        }

        @Override
        public void proposed(long term, boolean bound) {}

        @Override
        public void dropped(ErrorCode error) {
            errors.add(error);
        }
    }
}
