// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.kv.KvOptions;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.lease.LessorOptions;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.concurrent.Ticker;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.Entry;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.apply.Alarms;
import org.kvorum.server.apply.Applier;
import org.kvorum.server.apply.Quota;
import org.kvorum.server.auth.PermissionChecker;
import org.kvorum.server.log.Proposals;
import org.kvorum.server.runtime.LatencyMeter;
import org.kvorum.server.settings.HeapUse;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.settings.SkippedEntries;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.state.StateMachine;
import org.kvorum.settings.MemberSettings;

/**
 * The state machine of a member and its applier, on the caller's thread. Leases never expire, and no responses are
 * sent.
 */
final class OfflineMachine implements AutoCloseable {
    private static final Ticker NO_CLOCK = () -> 0;
    private static final int COMPACTION_BATCH = 10_000;

    /** A member raises the TTL to its own minimum when it reads a lease. */
    private static final LessorOptions LEASES = new LessorOptions(0, false);

    private final InlineLoop compactions = new InlineLoop();
    private final StateMachine state;
    private final Applier applier;

    /**
     * Reads the state from a backend.
     *
     * @param index the last entry in the backend
     * @param heapBytesMax the limit for the index of the keys
     */
    OfflineMachine(MemberParts parts, Backend backend, long index, long heapBytesMax) {
        var environment = parts.environment();
        var metrics = Metrics.none();
        var defaults = new ServerSettings(MemberSettings.DEFAULTS);
        var usual = defaults.store(environment.memory(), Hints.NONE);
        var options = new KvOptions(
                COMPACTION_BATCH,
                Duration.ZERO,
                heapBytesMax,
                0,
                usual.historyBytesMax(),
                usual.txnResponseBytesMax(),
                Hints.NONE);
        var lessor =
                parts.lessors().measuredBy(metrics, environment).open(backend, LEASES, NO_CLOCK, environment.random());
        state = new StateMachine(
                backend,
                parts.stores().measuredBy(metrics, environment).open(backend, lessor, options, compactions),
                lessor,
                parts.memberships().open(backend, Integer.MAX_VALUE),
                new Alarms(backend, metrics),
                parts.auths().with(List::of).open(backend, defaults.auth(), environment));
        var noQuota = new Quota(backend, () -> -1, new HeapUse(environment.memory()), () -> false, () -> false);
        // This loop only gets timers, which never run.
        var timers = new InlineLoop();
        applier = new Applier(
                timers,
                backend,
                state.store(),
                state.membership(),
                state.commandChain(new PermissionChecker(state.auth(), lessor), noQuota, () -> {}, () -> {}),
                new SkippedEntries(List.of()),
                new Proposals<>(NO_CLOCK, timers, Duration.ZERO, since -> ErrorCode.STOPPED, metrics),
                new NoEffects(),
                new AtomicLong(index),
                new LatencyMeter(NO_CLOCK),
                parts.environment().memory(),
                FailPoints.NONE,
                false,
                () -> null);
    }

    Applier applier() {
        return applier;
    }

    KvStore store() {
        return state.store();
    }

    long heapBytes() {
        return state.store().indexBytes() + state.lessor().heapBytes();
    }

    /** Deletes the history of all published compactions, from the backend and from the index. */
    void finishCompactions(InlineLoop commits) {
        while (state.store().isCompactingIndex()) {
            compactions.drain();
            commits.drain();
            state.store().publish();
        }
    }

    /** Closes all but the backend. Compactions that are not finished stay scheduled there. */
    @Override
    public void close() {
        state.auth().close();
        state.store().close();
    }

    private static final class NoEffects implements Applier.Effects {
        @Override
        public void install(Snapshot snapshot, Runnable installed) {
            throw new IllegalStateException("a log replay does not support snapshots");
        }

        @Override
        public void applied(long index, long term, long bytes) {}

        @Override
        public void entryApplied(Entry entry) {}

        @Override
        public void termBegun(long index, long term) {}

        @Override
        public void termPublished(long term) {}

        @Override
        public void confChanged(Optional<ConfChange> change, CompletableFuture<ApplyResult> waiting) {}
    }
}
