// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kvorum.api.env.FailPoints;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.sim.Simulation;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Entry;
import org.kvorum.raft.Message;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftConfig;
import org.kvorum.raft.RaftLog;
import org.kvorum.raft.ReadState;
import org.kvorum.raft.Ready;
import org.kvorum.raft.Snapshot;
import org.kvorum.raft.SoftState;

/** Campaigns before the election timeout, with three members in virtual time. */
final class CampaignsTest {
    /** The turns of the members come 100, 200 and 300 ms after the start. */
    @Test
    void aTurnFromAnEarlierElectionDoesNotDisturbALeadershipTransfer() {
        assertThat(IntStream.range(150, 350).filter(millis -> !transferSucceedsAt(millis)))
                .isEmpty();
    }

    private static boolean transferSucceedsAt(int millis) {
        var simulation = new Simulation(1);
        var members = new ArrayList<ConsensusLoop>();
        for (int id = 1; id <= 3; id++) {
            var log = new RaftLog();
            log.loadMembership(ConfState.of(List.of(1L, 2L, 3L), List.of()));
            var loop = simulation.newEnvironment("m" + id).newEventLoop("raft", failure -> {});
            var raft = new Raft(RaftConfig.of(id, new Random(id)), log);
            var member = ConsensusLoops.of(id, loop, raft, log, Duration.ofMillis(100), FailPoints.NONE);
            member.attach(new Output(member, loop, Duration.ofMillis(id == 2 ? 10 : 1), members));
            member.start(Duration.ZERO);
            member.campaignSoon();
            members.add(member);
        }
        simulation.runFor(Duration.ofMillis(millis));
        assertThat(members).allMatch(member -> member.view().leader() == 1);

        members.get(0).transferLeadership(2);
        simulation.runFor(Duration.ofMillis(500));
        return members.stream().allMatch(member -> member.view().leader() == 2);
    }

    private record Output(ConsensusLoop member, EventLoop loop, Duration diskLatency, List<ConsensusLoop> members)
            implements ConsensusOutput {
        @Override
        public void write(Ready ready) {
            loop.schedule(diskLatency, () -> member.appended(List.of(ready)));
        }

        @Override
        public void send(List<Message> messages) {
            messages.forEach(message -> members.get((int) message.to() - 1).receive(message));
        }

        @Override
        public void flush() {}

        @Override
        public void apply(List<Entry> entries) {}

        @Override
        public void install(Snapshot snapshot) {}

        @Override
        public void read(List<ReadState> reads) {}

        @Override
        public void changed(SoftState state) {}
    }
}
