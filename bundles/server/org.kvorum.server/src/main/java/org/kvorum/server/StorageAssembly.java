// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.cluster.Peers;
import org.kvorum.server.log.ConsensusLoop;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.start.MemberData;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.state.DatabaseSnapshots;
import org.kvorum.server.state.Defragmentation;
import org.kvorum.server.state.EngineRecord;
import org.kvorum.server.state.EngineSwitch;
import org.kvorum.server.state.Persistence;
import org.kvorum.server.state.Scrubber;
import org.kvorum.server.state.SnapshotInstaller;
import org.kvorum.server.state.SnapshotSender;
import org.kvorum.server.state.Snapshots;
import org.kvorum.server.state.StateFiles;
import org.kvorum.server.state.StateLoops;
import org.kvorum.server.state.StateMachine;
import org.kvorum.server.state.StorageVersion;
import org.kvorum.server.state.V2Keys;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the objects that save, send, replace and compact the stored state of a member. */
final class StorageAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(StorageAssembly.class);

    final Defragmentation defragmentation;
    final DatabaseSnapshots databaseSnapshots;
    final SnapshotSender snapshotSender;
    final Persistence persistence;

    private final Scrubber scrubber;
    private final List<Scrubber.Part> scrubbed;

    StorageAssembly(MemberRuntime runtime, MemberParts parts, MemberData data, StateMachine state, RaftAssembly raft) {
        var options = runtime.options();
        var backend = state.backend();
        var loops = new StateLoops(runtime.loops().apply(), runtime.loops().background());
        defragmentation = new Defragmentation(backend, options.snapDirectory(), runtime.ticker(), new AtomicInteger());
        databaseSnapshots = new DatabaseSnapshots(loops, backend, state.membership(), parts.databases());
        snapshotSender = new SnapshotSender(
                databaseSnapshots,
                raft.peers::transport,
                id -> raft.consensus.reportSnapshot(id, false),
                runtime.loops().raft());
        var installer = new SnapshotInstaller(
                state, data.files(), runtime.metrics(), loops, runtime::fail, runtime.failPoints());
        var snapshots = new Snapshots(
                options,
                runtime.environment().memory(),
                data.snapshotIndex(),
                backend,
                data.files(),
                raft.logWriter,
                loops,
                new SnapshotContext(state.membership(), data.files(), snapshotSender, raft.consensus, raft.peers),
                runtime::fail);
        var engineSwitch = new EngineSwitch(
                backend,
                data.files(),
                parts.engines(),
                new EngineRecord(runtime.environment().disk(), options.ownDirectory()),
                snapshots,
                raft.applied::get,
                new SwitchLimits(state, runtime.environment().memory(), options),
                loops,
                runtime::fail);
        persistence = new Persistence(
                new V2Keys(options, state.membership()),
                installer,
                snapshots,
                engineSwitch,
                new StorageVersion(state.membership(), data.versionInLog(), snapshots::takeNow));
        scrubber = new Scrubber(
                loops.blocking(),
                runtime.environment(),
                runtime.metrics(),
                options.get(Setting.SCRUB_INTERVAL),
                runtime.watchdog()::corrupt);
        scrubbed = List.of(
                new Scrubber.Part("log", data.wal()::scrub),
                new Scrubber.Part(
                        "store",
                        harmless -> backend.durable()
                                ? backend.scrub()
                                : data.files().snapshot().scrub()));
    }

    void startScrub() {
        scrubber.start(scrubbed);
    }

    private record SwitchLimits(StateMachine state, MemoryBudget budget, ServerSettings options)
            implements EngineSwitch.Limits {
        @Override
        public long missingHeapBytes(int bytesPerWrite, boolean durable) {
            var backend = state.backend();
            return state.store().batchBytes(bytesPerWrite)
                    - state.store().batchBytes(backend.memoryBytesPerWrite())
                    + (durable ? 0 : backend.sizeInUseBytes())
                    - Math.max(0, budget.bytes(MemoryBudget.Share.DATA) - budget.dataBytes());
        }

        @Override
        public long quotaBytes() {
            return options.quotaBytes();
        }
    }

    private record SnapshotContext(
            Membership membership, StateFiles files, SnapshotSender sender, ConsensusLoop consensus, Peers peers)
            implements Snapshots.Context {
        @Override
        public ConfState confState() {
            return membership.confState();
        }

        @Override
        public Bytes legacyStore() {
            return membership.legacyStore();
        }

        @Override
        public void stateSaved(long index) {
            try {
                files.received().deleteUpTo(index);
            } catch (IOException e) {
                LOG.atWarn().setCause(e).log("failed to delete a received snapshot");
            }
        }

        @Override
        public void taken(Snapshot snapshot, long compactIndex) {
            consensus.snapshotTaken(
                    snapshot,
                    compactIndex,
                    sender::keptFrom,
                    id -> peers.activeSinceNanos(id).isPresent());
        }
    }
}
