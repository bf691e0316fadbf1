// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.raft.Raft;
import org.kvorum.server.cluster.Peers;
import org.kvorum.server.lease.PendingRevokes;
import org.kvorum.server.log.ConsensusLoop;
import org.kvorum.server.log.Leadership;
import org.kvorum.server.log.LogReads;
import org.kvorum.server.log.LogWriter;
import org.kvorum.server.log.Proposals;
import org.kvorum.server.log.ReadIndexes;
import org.kvorum.server.log.RequestIds;
import org.kvorum.server.log.SlowDisk;
import org.kvorum.server.request.ReadBarrier;
import org.kvorum.server.runtime.LatencyMeter;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.runtime.WriteLatency;
import org.kvorum.server.start.MemberData;
import org.slf4j.LoggerFactory;

/** Creates the consensus of a member, its log and its connections, and the objects that wait for its results. */
final class RaftAssembly {
    /** The last entry that is applied and visible. Only the applier changes it. */
    final AtomicLong applied;

    final RequestIds ids;
    final ConsensusLoop consensus;
    final Peers peers;
    final Leadership leadership;
    final Proposals<ApplyResult> proposals;
    final SlowDisk slowDisk;
    final LatencyMeter applying;
    final LogWriter logWriter;
    final ReadIndexes readIndexes;
    final ReadBarrier barrier;

    RaftAssembly(MemberRuntime runtime, MemberData data) {
        var options = runtime.options();
        var loops = runtime.loops();
        var ticker = runtime.ticker();
        var metrics = runtime.metrics();
        applied = new AtomicLong(data.backend().consistentIndex());
        ids = new RequestIds(data.memberId(), runtime.environment().clock());
        consensus = new ConsensusLoop(
                data.memberId(),
                loops.raft(),
                new Raft(options.raft(data.memberId(), runtime.environment()).withApplied(applied.get()), data.log()),
                data.log(),
                new LogReads(data.log(), data.wal(), loops.logReads(), runtime::fail),
                runtime.environment().memory(),
                options.heartbeat(),
                runtime.failPoints());
        peers = new Peers(
                data.memberId(), data.membership(), () -> consensus.view().leader(), metrics);
        leadership = new Leadership(loops.raft(), ticker, options.electionTimeout(), peers::connectedSince);
        proposals = new Proposals<>(ticker, loops.raft(), options.requestTimeout(), leadership::timeoutReason, metrics);
        runtime.lifecycle().onFailure(() -> proposals.end(ErrorCode.STOPPED));
        slowDisk = new SlowDisk(LoggerFactory.getLogger(SlowDisk.class), ticker, options.heartbeat(), metrics);
        applying = new LatencyMeter(ticker);
        logWriter = new LogWriter(
                loops.log(),
                loops.background(),
                data.wal(),
                ticker,
                slowDisk,
                consensus::appended,
                runtime::fail,
                runtime.failPoints(),
                runtime.tracer());
        readIndexes = new ReadIndexes(
                loops.raft(),
                ticker,
                ids,
                consensus::readIndex,
                applied::get,
                new PendingRevokes(data.log(), applied::get)::appliedUpTo,
                options.requestTimeout(),
                metrics);
        barrier = new ReadBarrier(consensus, readIndexes, applied::get, runtime.lifecycle());
    }

    /** Returns how fast entries pass the log and the applier. */
    WriteLatency latency() {
        return slowDisk.writes().latency().and(applying.latency());
    }
}
