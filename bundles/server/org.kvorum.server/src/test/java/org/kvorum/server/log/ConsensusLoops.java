// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.time.Duration;
import java.util.Map;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.wal.Wal;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftLog;
import org.kvorum.server.Stub;

/** Creates loops for logs that evict nothing. */
final class ConsensusLoops {
    private ConsensusLoops() {}

    static ConsensusLoop of(long id, EventLoop loop, Raft raft, RaftLog log, Duration tick, FailPoints failPoints) {
        var reads = new LogReads(log, Stub.of(Wal.class, Map.of()), loop, failure -> {});
        return new ConsensusLoop(id, loop, raft, log, reads, new MemoryBudget(1 << 30), tick, failPoints);
    }
}
