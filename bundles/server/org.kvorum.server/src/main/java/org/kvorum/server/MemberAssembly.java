// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberCluster;
import org.kvorum.api.member.MemberDiagnostics;
import org.kvorum.api.member.MemberKeys;
import org.kvorum.api.member.MemberLeases;
import org.kvorum.api.member.MemberMaintenance;
import org.kvorum.api.member.MemberUsers;
import org.kvorum.api.member.RepairStatus;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.wal.WalFactory;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.Command;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.raft.Message;
import org.kvorum.server.admission.Admission;
import org.kvorum.server.apply.Applier;
import org.kvorum.server.auth.Logins;
import org.kvorum.server.cluster.HistoryGuard;
import org.kvorum.server.cluster.LiveMemberGuard;
import org.kvorum.server.cluster.MemberQueries;
import org.kvorum.server.cluster.RaftPeerHandler;
import org.kvorum.server.cluster.SecondClusterCheck;
import org.kvorum.server.health.HealthTracker;
import org.kvorum.server.health.LeaderPlacement;
import org.kvorum.server.lease.LeaderLeases;
import org.kvorum.server.lease.LeaseExpiry;
import org.kvorum.server.offline.Offline;
import org.kvorum.server.request.ClusterRequests;
import org.kvorum.server.request.DiagnosticRequests;
import org.kvorum.server.request.Dispatcher;
import org.kvorum.server.request.HistoricalReads;
import org.kvorum.server.request.KeyRequests;
import org.kvorum.server.request.LeaseRequests;
import org.kvorum.server.request.MaintenanceRequests;
import org.kvorum.server.request.PeerRequests;
import org.kvorum.server.request.Proposer;
import org.kvorum.server.request.ReadBarrier;
import org.kvorum.server.request.Reads;
import org.kvorum.server.request.RecoveryRequests;
import org.kvorum.server.request.StatusReporter;
import org.kvorum.server.request.UserRequests;
import org.kvorum.server.request.Writes;
import org.kvorum.server.runtime.CpuMonitor;
import org.kvorum.server.runtime.EventFile;
import org.kvorum.server.runtime.Extensions;
import org.kvorum.server.runtime.FairExecutor;
import org.kvorum.server.runtime.Lifecycle;
import org.kvorum.server.runtime.Loops;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.runtime.Watchdog;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.space.QuotaOverflow;
import org.kvorum.server.start.Bootstrap;
import org.kvorum.server.start.MemberData;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.start.TrackingEnvironment;
import org.kvorum.server.times.RevisionClock;
import org.kvorum.server.times.TimesFile;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the objects of one member, starts them and closes them. Each gets what it needs as arguments, so only earlier
 * ones. Two dependency cycles remain, and are closed at the end of the constructor: the consensus gets its output, and
 * the peers get their transport.
 */
final class MemberAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(MemberAssembly.class);

    private final MemoryBudget.Tenant tenant;
    private final EventLoop watchdogLoop;
    private final StorageAssembly storage;
    private final WalFactory wals;
    private final Logins logins;
    private final LeaseExpiry leaseExpiry;
    private final RevisionClock revisionClock;
    private final Extensions extensions;
    private final EventFile events;
    private final HealthTracker health;
    private final SecondClusterCheck secondCluster;
    private final HistoryGuard histories;
    private final List<EventLoop> extensionLoops = new CopyOnWriteArrayList<>();

    final MemberRuntime runtime;
    final MemberData data;
    final StateAssembly state;
    final RaftAssembly raft;
    final ClusterAssembly cluster;
    final Proposer proposer;
    final Dispatcher dispatcher;
    final StatusReporter reporter;
    final Roles roles;

    /** The roles that the member exposes. */
    record Roles(
            MemberKeys keys,
            MemberLeases leases,
            MemberCluster cluster,
            MemberMaintenance maintenance,
            MemberUsers users,
            MemberDiagnostics diagnostics) {}

    /**
     * Opens the data directory and creates the objects, but does not start them.
     *
     * @param resources the environment of the parts; the caller closes its resources if this or the start fails
     */
    MemberAssembly(
            MemberParts parts,
            TrackingEnvironment resources,
            ServerSettings options,
            Lifecycle lifecycle,
            Extensions.@Nullable Opened recovery,
            @Nullable RecoveryOutcome identity) {
        wals = parts.wals();
        tenant = resources.track(resources.memory().join());
        watchdogLoop = resources.newEventLoop("kvorum-watchdog", lifecycle::fail);
        var watchdog = new Watchdog(watchdogLoop, options.stallTimeout());
        resources.wrapNewLoops(watchdog::watch);
        // Listen before anything else, like etcd. So another process at the same address is noticed early, and peers
        // get a response immediately.
        var listener = resources.track(parts.listen(options));
        var loops = Loops.of(resources, listener, lifecycle::fail);
        runtime = new MemberRuntime(options, resources, parts.metrics(), parts.tracer(), loops, watchdog, lifecycle);
        extensions = openExtensions(parts, resources, options, recovery);
        data = new Bootstrap(parts, resources, runtime).open(identity);

        state = new StateAssembly(runtime, parts, data, resources);
        tenant.measureData(state::dataBytesInHeap);
        if (data.migrating()) {
            state.requireSpaceForMigration();
        }
        var machine = state.machine;
        raft = new RaftAssembly(runtime, data);
        storage = new StorageAssembly(runtime, parts, data, machine, raft);
        proposer = new Proposer(
                runtime, machine.auth(), raft.ids, raft.consensus, raft.proposals, state.times, extensions.followLog());
        cluster = new ClusterAssembly(runtime, parts, data, machine.store(), raft, proposer);

        var admission =
                new Admission(state.permissions, state.policy, cluster.authFreshness, raft.barrier::linearizable);
        logins = new Logins(
                machine.auth(),
                raft.barrier::linearizable,
                proposer::propose,
                () -> resources.newEventLoop("kvorum-login", lifecycle::fail));
        reporter = new StatusReporter(
                data.memberId(),
                data.clusterId(),
                options,
                machine,
                raft.consensus,
                raft.applied::get,
                storage.persistence.storageVersion());
        events = new EventFile(resources.disk(), options.ownDirectory());
        health = newHealthTracker();
        var writes = new Writes(
                runtime,
                data.memberId(),
                machine,
                state.quota,
                new QuotaOverflow(
                        runtime,
                        machine,
                        state.quota,
                        raft.barrier::linearizable,
                        storage.defragmentation,
                        state.space::diskFreeBytes),
                proposer,
                raft.applied::get,
                raft.barrier::linearizable,
                health::view);
        dispatcher = new Dispatcher(admission, writes, lifecycle);
        leaseExpiry = newLeaseExpiry();
        revisionClock = newRevisionClock();
        var leases = newLeaderLeases();
        var questions = new MemberQueries(
                data.memberId(), data.membership()::member, raft.peers::client, loops.raft(), resources.random());
        roles = newRoles(leases, questions);

        var recoveries = new RecoveryRequests(
                extensions.recovery(),
                runtime,
                data.memberId(),
                data.membership(),
                raft.peers,
                raft.barrier,
                storage.snapshotSender);
        secondCluster = new SecondClusterCheck(
                runtime, data.clusterId(), data.membership(), raft.peers, raft.barrier::linearizable);
        histories = new HistoryGuard(
                runtime, data.clusterId(), data.memberId(), data.membership(), raft.peers, raft.consensus);
        raft.consensus.attach(newOutput(newApplier(writes), leases));
        raft.peers.attach(listener.open(
                options.transport(data.memberId(), data.clusterId()),
                new RaftPeerHandler(
                        raft.consensus,
                        data.membership(),
                        data.files().received()::check,
                        this::receive,
                        this::called,
                        new LiveMemberGuard(data.memberId(), parts.memberships(), raft.peers),
                        lifecycle::fail,
                        runtime.failPoints()),
                new PeerRequests(
                        runtime,
                        machine,
                        reporter,
                        admission,
                        raft.barrier,
                        leases,
                        cluster.promotion,
                        recoveries,
                        questions,
                        health)));
    }

    private void called(PeerCall call) {
        secondCluster.called(call);
        histories.called(call);
    }

    private boolean receive(Message message) {
        if (!raft.peers.passes(message)) {
            return true;
        }
        health.received(message);
        return raft.consensus.receive(message);
    }

    private HealthTracker newHealthTracker() {
        Supplier<Optional<RepairStatus>> repairs = () -> extensions.first(each -> each.status(RepairStatus.class));
        return new HealthTracker(
                runtime,
                new HealthTracker.Source(
                        data.memberId(),
                        data.clusterId(),
                        data.membership(),
                        raft.consensus,
                        raft.applied::get,
                        reporter::priority,
                        raft::latency,
                        raft.peers::client,
                        id -> raft.peers.activeSinceNanos(id).isPresent(),
                        repairs),
                new LeaderPlacement(runtime, raft.consensus, events, repairs));
    }

    private static Extensions openExtensions(
            MemberParts parts,
            TrackingEnvironment resources,
            ServerSettings options,
            Extensions.@Nullable Opened recovery) {
        var all = new ArrayList<Extensions.Opened>();
        if (recovery != null) {
            all.add(recovery);
            resources.track(recovery.extension()::stop);
        }
        for (var factory : parts.extensions(options.config())) {
            if (!factory.recovers()) {
                var extension = factory.open(options.config(), parts.source(), new Offline(parts), parts.metrics());
                resources.track(extension::stop);
                all.add(new Extensions.Opened(factory, extension));
            }
        }
        return new Extensions(all);
    }

    private RevisionClock newRevisionClock() {
        var options = runtime.options();
        return new RevisionClock(
                runtime.environment().clock(),
                runtime.ticker(),
                runtime.loops().apply(),
                runtime.loops().background(),
                new TimesFile(runtime.environment().disk(), options.ownDirectory(), data.clusterId(), options.fsync()),
                new RevisionClock.Cluster(
                        state.machine.store()::revision,
                        () -> raft.consensus.view().leader() != 0,
                        () -> data.membership().member(data.memberId()).stream().anyMatch(self -> self.learner()),
                        raft.barrier::linearizable));
    }

    private LeaseExpiry newLeaseExpiry() {
        var expired =
                runtime.metrics().counter("etcd_debugging_server_lease_expired_total", "Leases that have expired.");
        return new LeaseExpiry(
                runtime.loops().apply(),
                runtime.ticker(),
                state.leaseClock,
                state.machine.lessor(),
                new LeaseLog(proposer, raft.barrier),
                runtime.options().requestTimeout(),
                expired::add);
    }

    private record LeaseLog(Proposer proposer, ReadBarrier barrier) implements LeaseExpiry.Log {
        @Override
        public long term() {
            return proposer.consensus().view().term();
        }

        @Override
        public void propose(long term, Command command) {
            proposer.proposeAsLeader(term, command);
        }

        @Override
        public CompletableFuture<Void> linearizable() {
            return barrier.linearizable();
        }
    }

    private LeaderLeases newLeaderLeases() {
        return new LeaderLeases(
                new LeaderLeases.Cluster(
                        data.memberId(), raft.leadership::leader, data.membership(), raft.peers::client),
                runtime.loops().raft(),
                runtime.loops().smallReads(),
                runtime.ticker(),
                state.machine.lessor(),
                leaseExpiry,
                new LeaderLeases.Barriers(raft.barrier::linearizable, raft.barrier::leasesCurrent),
                runtime.options().requestTimeout(),
                runtime.failPoints());
    }

    private Roles newRoles(LeaderLeases leases, MemberQueries questions) {
        var machine = state.machine;
        var largeReads = new FairExecutor(runtime.loops().reads());
        var reads = new Reads(runtime, machine.store(), state.permissions, raft.barrier, state.times, largeReads);
        var past = new HistoricalReads(
                runtime.lifecycle(), state.permissions, raft.barrier, largeReads, revisionClock, extensions);
        return new Roles(
                new KeyRequests(
                        dispatcher,
                        reads,
                        past,
                        machine.store(),
                        dispatcher.admission().guard(state.hub),
                        runtime),
                new LeaseRequests(dispatcher, leases, machine.lessor(), state.permissions, largeReads),
                new ClusterRequests(
                        dispatcher,
                        data.membership(),
                        cluster.reconfiguration,
                        cluster.promotion,
                        questions,
                        extensions),
                new MaintenanceRequests(
                        dispatcher,
                        runtime,
                        machine,
                        storage.defragmentation,
                        storage.databaseSnapshots,
                        storage.persistence.engineSwitch(),
                        cluster.leaderTransfer,
                        cluster.downgrades,
                        cluster.versions),
                new UserRequests(dispatcher, machine.auth(), logins, state.hub),
                new DiagnosticRequests(
                        dispatcher,
                        runtime,
                        reporter,
                        data.membership(),
                        raft.peers,
                        raft.consensus,
                        state.policy,
                        state.space,
                        events,
                        health,
                        extensions));
    }

    private Applier newApplier(Writes writes) {
        var effects = new ApplyEffects(
                runtime,
                data.clusterId(),
                data.memberId(),
                state.machine,
                storage.persistence,
                raft.consensus,
                raft.proposals,
                raft.readIndexes,
                raft.peers,
                state.hub,
                cluster.versions,
                cluster.joining,
                revisionClock,
                extensions);
        return new Applier(
                runtime.loops().apply(),
                data.backend(),
                state.machine.store(),
                data.membership(),
                state.commandChain(storage.persistence, writes::quotaExceeded),
                runtime.options().skippedEntries(),
                raft.proposals,
                effects,
                raft.applied,
                raft.applying,
                runtime.environment().memory(),
                runtime.failPoints(),
                state.policy.blocks(),
                runtime.tracer());
    }

    private void sendSnapshot(Message.InstallSnapshot message) {
        if (extensions.isTrusted()) {
            storage.snapshotSender.send(message);
        } else {
            raft.consensus.reportSnapshot(message.to(), false);
        }
    }

    private RaftOutput newOutput(Applier applier, LeaderLeases leases) {
        return new RaftOutput(
                data.memberId(),
                raft.logWriter,
                applier,
                storage.persistence.snapshots(),
                raft.peers,
                this::sendSnapshot,
                raft.readIndexes,
                raft.leadership,
                () -> raft.consensus.view().term(),
                raft.slowDisk,
                state.machine.lessor(),
                leases,
                runtime.metrics()
                        .counter(
                                "etcd_server_leader_changes_seen_total",
                                "Changes of the leader, as seen by this member."));
    }

    /**
     * Makes the changes to the data directory that the start needs, and starts the consensus. Call it after the last
     * check that may reject the start. Completes when the member has joined, or has tried that for five seconds.
     */
    CompletableFuture<Void> start(KvorumMember member) {
        // Read the log before the Raft loop has any input.
        var soleVoterDelay = data.hasNewLog() ? runtime.options().newSoleVoterDelay() : Duration.ZERO;
        data.accept().run();
        startExtensions(member);
        storage.defragmentation.runIfWorthwhile(runtime.options().bootstrapDefragThresholdBytes());
        leaseExpiry.start();
        revisionClock.start(cluster.joining.joined());
        state.space.start();
        // A new log has no entry to compare. Raft alone shows whether the member has lost entries.
        if (!data.hasNewLog()) {
            histories.start();
        }
        raft.peers.connect(data.remotes());
        runtime.lifecycle().participate();
        raft.consensus.start(soleVoterDelay);
        startWatchdog();
        var delays = runtime.environment().cpuDelays();
        if (delays.isPresent()) {
            new CpuMonitor(delays.get(), watchdogLoop, runtime.ticker(), runtime.metrics()).start();
        }
        storage.startScrub();
        health.start();
        return cluster.start(!runtime.options().get(Setting.AUTO_REPAIR));
    }

    /** First gives them the applied entries that the log still has: they may have lost those in a crash. */
    private void startExtensions(KvorumMember member) {
        var log = data.log();
        long applied = raft.applied.get();
        if (extensions.followLog() && log.firstIndex() <= applied && applied <= log.durableIndex()) {
            data.forEachEntry(applied, entry -> {
                long revision = entry.index() == applied ? state.machine.store().revision() : 0;
                extensions.applied(runtime.options().skippedEntries().asApplied(entry), revision);
            });
        }
        for (var each : extensions.all()) {
            each.extension()
                    .start(new Supervised(
                            member,
                            state.machine.store(),
                            loopOf(each.factory().name()),
                            runtime,
                            data.membership(),
                            raft.peers,
                            cluster.reconfiguration,
                            extensions,
                            storage.databaseSnapshots,
                            storage.defragmentation));
        }
    }

    /** Returns a loop that is created at its first use. */
    private Supplier<EventLoop> loopOf(String extension) {
        var created = new ConcurrentHashMap<String, EventLoop>();
        return () -> created.computeIfAbsent("kvorum-" + extension, name -> {
            var loop = runtime.environment().newEventLoop(name, runtime::fail);
            extensionLoops.add(loop);
            return loop;
        });
    }

    /** Starts to watch all loops and both disks. */
    private void startWatchdog() {
        var loops = runtime.loops();
        var watchdog = runtime.watchdog();
        var options = runtime.options();
        loops.watchBy(watchdog);
        watchdog.watchDisk("the WAL disk", loops.log(), raft.logWriter::probe);
        if (options.fsync()) {
            watchdog.watchDisk("the database disk", loops.commit(), new FilesProbe(runtime, wals, data.files()));
        }
        watchdog.start(new Watchdog.Consensus(
                () -> raft.consensus.view().commit(),
                raft.applied::get,
                () -> state.machine.alarms().list(AlarmRequest.CORRUPT).stream()
                        .anyMatch(alarm -> alarm.memberId() == data.memberId()),
                raft.consensus::setIneligible));
    }

    /** Closes every part, even if one of them fails to close: the process may continue and start the member again. */
    void close() {
        var loops = runtime.loops();
        Stream.<AutoCloseable>of(
                        () -> raft.proposals.end(ErrorCode.STOPPED),
                        tenant,
                        () -> extensionLoops.forEach(EventLoop::close),
                        runtime.watchdog()::close,
                        state.space,
                        cluster.joining::stop,
                        logins,
                        state.machine.auth(),
                        raft.consensus::stop,
                        loops.raft(),
                        raft.peers::close,
                        loops.logReads(),
                        raft.logWriter::flush,
                        loops.log(),
                        loops.apply(),
                        () -> extensions
                                .all()
                                .forEach(each -> close(each.extension()::stop, "failed to stop an extension")),
                        storage.persistence.engineSwitch()::close,
                        storage.persistence.installer()::close,
                        state.hub,
                        loops.watch(),
                        loops.smallReads(),
                        () -> loops.reads().forEach(EventLoop::close),
                        state.machine.store(),
                        loops.jobs(),
                        loops.background(),
                        state.machine.backend(),
                        loops.commit(),
                        revisionClock::close)
                .forEach(part -> close(part, "failed to stop a component of the member"));
        close(data.wal(), "failed to close the write-ahead log");
        close(data.lock(), "failed to unlock the data directory");
        runtime.lifecycle().failPending();
        close(state.policy, "failed to close the audit log");
    }

    private static void close(AutoCloseable closeable, String message) {
        try {
            closeable.close();
        } catch (Exception | AssertionError e) {
            LOG.atWarn().setCause(e).log(message);
        }
    }
}
