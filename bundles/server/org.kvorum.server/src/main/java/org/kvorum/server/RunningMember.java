// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberCluster;
import org.kvorum.api.member.MemberDiagnostics;
import org.kvorum.api.member.MemberFault;
import org.kvorum.api.member.MemberKeys;
import org.kvorum.api.member.MemberLeases;
import org.kvorum.api.member.MemberMaintenance;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.MemberUsers;
import org.kvorum.api.member.StartException;
import org.kvorum.command.Command;
import org.kvorum.command.CompactionRequest;
import org.kvorum.server.offline.ForcedCluster;
import org.kvorum.server.runtime.Extensions;
import org.kvorum.server.runtime.Lifecycle;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.start.Bootstrap;
import org.kvorum.server.start.MemberData;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.start.TrackingEnvironment;
import org.kvorum.server.state.AutoCompactor;
import org.kvorum.settings.FeatureGate;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member from its start until it is closed. Thread-safe; the methods that block must not run on its own loops. */
public final class RunningMember implements KvorumMember, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunningMember.class);

    private final MemberAssembly parts;
    private final ServerSettings options;
    private final Lifecycle lifecycle;
    private final MemberMetrics metrics;
    private final CompletableFuture<Void> ready;
    private @Nullable AutoCompactor compactor;

    /** Called once if the member fails. */
    interface FailureListener {
        /** Reports the cause, and whether the member knows no other voter, so that it could elect itself. */
        void failed(Throwable cause, boolean alone);
    }

    /**
     * Opens the data directory and starts the member. Without a log, it bootstraps the cluster in the settings; only
     * {@link MemberStart} checks that the member is new. Blocks while it reads the disk.
     *
     * @param failure called once if the member fails later; it then serves no requests and should be closed
     * @throws StartException if the member cannot start; all resources are then closed, and the caller may try again
     */
    public static RunningMember start(MemberParts parts, MemberSettings settings, Consumer<Throwable> failure) {
        return start(parts, settings, null, null, (cause, alone) -> failure.accept(cause));
    }

    /** Starts a member, with the extension that recovers it if it has one; see {@link Bootstrap#open}. */
    static RunningMember start(
            MemberParts parts,
            MemberSettings settings,
            Extensions.@Nullable Opened recovery,
            @Nullable RecoveryOutcome identity,
            FailureListener failure) {
        var options = new ServerSettings(settings);
        if (settings.get(Setting.FORCE_NEW_CLUSTER) && parts.hasLog(options)) {
            force(parts, options, recovery, failure);
        }
        var resources = new TrackingEnvironment(parts.environment());
        var opened = new AtomicReference<@Nullable MemberData>();
        var lifecycle = new Lifecycle(cause -> failure.failed(cause, isAlone(opened.get())));
        try {
            var assembly = new MemberAssembly(parts.with(resources), resources, options, lifecycle, recovery, identity);
            opened.set(assembly.data);
            return new RunningMember(assembly);
        } catch (RuntimeException | Error e) {
            resources.closeAll();
            throw e;
        }
    }

    /**
     * Forces a new cluster. It assembles the member first, so that a start that is rejected changes nothing, and closes
     * it again, because the heap may be too small for two indexes.
     */
    private static void force(
            MemberParts parts, ServerSettings options, Extensions.@Nullable Opened recovery, FailureListener failure) {
        var resources = new TrackingEnvironment(parts.environment());
        ForcedCluster forced;
        try {
            var lifecycle = new Lifecycle(cause -> failure.failed(cause, false));
            var assembly = new MemberAssembly(parts.with(resources), resources, options, lifecycle, recovery, null);
            try {
                assembly.data.accept().run();
                forced = new ForcedCluster(parts, options, assembly.data.memberId());
                forced.copy(assembly.data.backend());
            } finally {
                if (lifecycle.beginClosing()) {
                    assembly.close();
                }
            }
        } finally {
            resources.closeAll();
        }
        forced.install();
    }

    private static boolean isAlone(@Nullable MemberData data) {
        return data == null
                || data.membership().members().stream()
                        .allMatch(member -> member.learner() || member.id() == data.memberId());
    }

    private RunningMember(MemberAssembly parts) {
        this.parts = parts;
        this.options = parts.runtime.options();
        this.lifecycle = parts.runtime.lifecycle();
        this.metrics = new MemberMetrics(this, parts.data.backend(), parts.raft.proposals::size, options);
        try {
            this.ready = begin();
        } catch (RuntimeException | Error e) {
            abort();
            throw e;
        }
    }

    private CompletableFuture<Void> begin() {
        LOG.atInfo()
                .addKeyValue("local-member-id", Long.toHexString(memberId()))
                .addKeyValue("cluster-id", Long.toHexString(clusterId()))
                .addKeyValue("storage-engine", parts.data.files().engine().name())
                .addKeyValue("applied-index", parts.raft.applied.get())
                .addKeyValue("revision", keys().revision())
                .log("starting raft member");
        parts.state.machine.membership().members().forEach(new MembershipLog(clusterId(), memberId())::recovered);
        int requestBytesMax =
                options.requestBytesMax(parts.runtime.environment().memory());
        if (requestBytesMax < options.get(Setting.MAX_REQUEST_BYTES)) {
            LOG.atWarn()
                    .addKeyValue("max-request-bytes", options.get(Setting.MAX_REQUEST_BYTES))
                    .addKeyValue("limit", requestBytesMax)
                    .log("the request size is limited to 1/12 of the heap and to 256 MiB, which is less than"
                            + " --max-request-bytes");
        }

        if (options.enabled(FeatureGate.INITIAL_CORRUPT_CHECK)) {
            parts.cluster.corruptionChecks.checkBeforeStart();
        }
        compactor = newCompactor(options.config());
        return parts.start(this);
    }

    private AutoCompactor newCompactor(MemberSettings settings) {
        var made = new AutoCompactor(
                parts.runtime.loops().background(),
                this::isLeader,
                keys()::revision,
                revision -> parts.proposer
                        .propose(new CompactionRequest(revision, false))
                        .thenApply(done -> true));
        made.start(settings.get(Setting.AUTO_COMPACTION_MODE), settings.get(Setting.AUTO_COMPACTION_RETENTION));
        return made;
    }

    /** Completes when the member has joined its cluster, or has tried that for five seconds. */
    public CompletableFuture<Void> ready() {
        return ready;
    }

    /** Applies new settings. Settings that are read only at a start have no effect. */
    public synchronized void reconfigure(MemberSettings next) {
        var before = options.config();
        options.renew(next);
        parts.state.policy.reconfigure(next);
        boolean compaction = Stream.of(Setting.AUTO_COMPACTION_MODE, Setting.AUTO_COMPACTION_RETENTION)
                .anyMatch(setting -> !before.get(setting).equals(next.get(setting)));
        if (compaction && compactor != null && !lifecycle.isClosed()) {
            // Create the new one first: if its settings are invalid, the old one continues.
            var renewed = newCompactor(next);
            compactor.stop();
            compactor = renewed;
        }
    }

    /**
     * Transfers the leadership, and declines it from now on. Completes when another member is the leader, or none can.
     */
    public CompletableFuture<Void> resign() {
        return lifecycle.isStopped() ? CompletableFuture.completedFuture(null) : parts.cluster.stepDown.run();
    }

    /** Like {@link #resign}, but blocks. */
    public void stepDown() {
        try {
            // The limit is for a loop of the consensus that is stalled.
            resign().get(options.requestTimeout().toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.atWarn().addKeyValue("error", e).log("stopping without a leadership transfer");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Transfers the leadership, stops accepting requests, writes committed entries to disk, and closes all files. */
    @Override
    public void close() {
        stepDown();
        abort();
    }

    /**
     * Closes all files like {@link #close}, but does not transfer the leadership: for the other members, it looks like
     * a crash.
     */
    public void abort() {
        if (lifecycle.beginClosing()) {
            metrics.close();
            parts.close();
        }
    }

    @Override
    public long memberId() {
        return parts.data.memberId();
    }

    @Override
    public long clusterId() {
        return parts.data.clusterId();
    }

    @Override
    public long term() {
        return parts.raft.consensus.view().term();
    }

    @Override
    public long leader() {
        return parts.raft.consensus.view().leader();
    }

    @Override
    public CompletableFuture<Void> election() {
        return parts.raft.leadership.election();
    }

    @Override
    public CompletableFuture<Void> joined() {
        return parts.cluster.joining.joined();
    }

    @Override
    public Optional<MemberFault> fault() {
        return parts.runtime.watchdog().fault();
    }

    @Override
    public Optional<MemberFault> livenessFault() {
        return parts.runtime.watchdog().livenessFault();
    }

    @Override
    public MemberStatus status() {
        return parts.reporter.status();
    }

    @Override
    public <T> CompletableFuture<T> admit(
            AdmissionRequest request, Caller caller, Supplier<CompletableFuture<T>> action) {
        return parts.dispatcher.admission().run(request, caller, false, permitted -> action.get());
    }

    @Override
    public CompletableFuture<ApplyResult> propose(Command command, Caller caller) {
        return parts.dispatcher.propose(command, caller);
    }

    @Override
    public CompletableFuture<Void> linearizableRead() {
        return parts.raft.barrier.linearizable();
    }

    @Override
    public <T> CompletableFuture<T> offload(Callable<T> job) {
        return parts.runtime.offload(job);
    }

    @Override
    public MemberKeys keys() {
        return parts.roles.keys();
    }

    @Override
    public MemberLeases leases() {
        return parts.roles.leases();
    }

    @Override
    public MemberCluster cluster() {
        return parts.roles.cluster();
    }

    @Override
    public MemberMaintenance maintenance() {
        return parts.roles.maintenance();
    }

    @Override
    public MemberUsers users() {
        return parts.roles.users();
    }

    @Override
    public MemberDiagnostics diagnostics() {
        return parts.roles.diagnostics();
    }
}
