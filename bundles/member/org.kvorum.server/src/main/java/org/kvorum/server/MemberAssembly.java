// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.env.Ticker;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.lease.LessorOptions;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.FeatureGate;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.Setting;
import org.kvorum.api.member.StartException;
import org.kvorum.api.storage.DamagedStoreException;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerListener;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.api.watch.WatchOptions;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.ClusterVersionSet;
import org.kvorum.command.Command;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftConfig;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.admission.Admission;
import org.kvorum.server.apply.Alarms;
import org.kvorum.server.apply.Applier;
import org.kvorum.server.apply.CommandExecution;
import org.kvorum.server.apply.CommandExecutor;
import org.kvorum.server.apply.CorruptGuard;
import org.kvorum.server.apply.Observation;
import org.kvorum.server.apply.Quota;
import org.kvorum.server.apply.QuotaGuard;
import org.kvorum.server.apply.RequestTimes;
import org.kvorum.server.apply.SpaceGuard;
import org.kvorum.server.auth.AuthGuard;
import org.kvorum.server.auth.Logins;
import org.kvorum.server.auth.Permissions;
import org.kvorum.server.cluster.ClusterVersions;
import org.kvorum.server.cluster.CorruptionChecks;
import org.kvorum.server.cluster.Downgrades;
import org.kvorum.server.cluster.Joining;
import org.kvorum.server.cluster.MemberVersions;
import org.kvorum.server.cluster.PeerTraffic;
import org.kvorum.server.cluster.Peers;
import org.kvorum.server.cluster.Promotion;
import org.kvorum.server.cluster.QuorumGuard;
import org.kvorum.server.cluster.Reconfiguration;
import org.kvorum.server.lease.LeaseClock;
import org.kvorum.server.lease.LeaseExpiry;
import org.kvorum.server.lease.LeaseKeeping;
import org.kvorum.server.lease.PendingRevokes;
import org.kvorum.server.log.ConsensusLoop;
import org.kvorum.server.log.Handover;
import org.kvorum.server.log.Leadership;
import org.kvorum.server.log.LogWriter;
import org.kvorum.server.log.Proposals;
import org.kvorum.server.log.ReadIndexes;
import org.kvorum.server.log.RequestIds;
import org.kvorum.server.log.Resignation;
import org.kvorum.server.log.SlowDisk;
import org.kvorum.server.settings.HeapUse;
import org.kvorum.server.settings.ReleaseVersion;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.state.DatabaseImages;
import org.kvorum.server.state.Defragmentation;
import org.kvorum.server.state.EngineRecord;
import org.kvorum.server.state.EngineSwitch;
import org.kvorum.server.state.SnapshotInstaller;
import org.kvorum.server.state.SnapshotSender;
import org.kvorum.server.state.Snapshots;
import org.kvorum.server.state.StateMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the parts of one member and connects them. The order in the constructor matters: a part may use earlier parts
 * at once, but later parts only through a lambda or a method that reads the field when it is called.
 */
final class MemberAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(MemberAssembly.class);

    private static final int MESSAGE_OVERHEAD_BYTES = 512 * 1024;
    private static final int ELECTION_TICKS_MIN = 2;

    private final Parts parts;
    final Environment environment;
    private final Ticker ticker;
    private final Consumer<Throwable> failure;
    private final AtomicBoolean failed = new AtomicBoolean();
    /** Set when the member begins to stop. */
    final AtomicBoolean closed = new AtomicBoolean();
    /** Whether this member may have sent messages to others. */
    volatile boolean takesPart;

    final ServerSettings options;
    final Watchdog watchdog;
    final Loops loops;
    final TakingTurns readTurns;
    final Opening.Opened opened;
    final Unanswered unanswered = new Unanswered();
    final Writes writes = new Writes(this);
    final Reads reads = new Reads(this);

    final StateMachine state;
    final Permissions permissions;
    final Admission admission;
    final Logins logins;
    final WatchHub hub;
    final Quota quota;
    final RequestTimes requestTimes;
    final Defragmentation defragmentation;
    final DatabaseImages databaseImages;

    final RequestIds ids;
    final Leadership leadership;
    final Proposals<ApplyResult> proposals;
    final SlowDisk slowDisk;
    final LogWriter logWriter;
    final ConsensusLoop consensus;
    final Applier applier;
    final ReadIndexes readIndexes;

    final SnapshotSender snapshotSender;
    final SnapshotInstaller snapshotInstaller;
    final Snapshots snapshots;
    final EngineSwitch engineSwitch;
    final StorageVersion storageVersion;
    final V2Keys v2Keys;

    private final LeaseClock leaseClock;
    final LeaseExpiry leaseExpiry;
    final LeaseKeeping leaseKeeping;

    final Reconfiguration reconfiguration;
    final Promotion promotion;
    final Handover handover;
    final Resignation resignation;
    final MemberVersions memberVersions;
    final ClusterVersions clusterVersions;
    final Downgrades downgrades;
    final CorruptionChecks corruptionChecks;
    final Peers peers;
    final Joining joining;
    private final MemoryBudget.Tenant tenant;

    /**
     * Opens the data directory and creates the parts, but does not start them.
     *
     * @param kept tracks open resources; the caller closes them if this constructor or the start fails
     * @param failure called once if the member fails and must stop
     */
    MemberAssembly(Parts parts, KeptOpen kept, ServerSettings options, Consumer<Throwable> failure) {
        this.parts = parts;
        this.environment = parts.environment();
        this.ticker = environment.ticker();
        this.failure = failure;
        this.options = options;
        this.tenant = kept.keep(environment.memory().join());
        this.watchdog = new Watchdog(environment.newEventLoop("kvorum-watchdog", this::fail), options.stallTimeout());
        kept.wrapNewLoops(watchdog::watch);
        var listener = kept.keep(listen());
        this.loops = Loops.of(environment, listener, this::fail);
        this.leaseClock = new LeaseClock(ticker);
        this.readTurns = new TakingTurns(loops.reads());
        this.opened = new Opening(parts, kept, options, loops.commit(), () -> takesPart, this::damaged).open();

        this.state = newStateMachine();
        this.v2Keys = new V2Keys(options, state.membership());
        this.permissions = new Permissions(state.auth(), state.lessor());
        this.admission = kept.keep(new Admission(
                permissions, state.store(), reads::linearizable, options.config(), environment, parts.metrics()));
        this.logins = new Logins(
                state.auth(),
                reads::linearizable,
                writes::propose,
                () -> environment.newEventLoop("kvorum-login", this::fail));
        this.hub = newWatchHub();
        this.quota = new Quota(state.backend(), options::quotaBytes, new HeapUse(environment.memory()));
        tenant.measureData(this::dataBytesInHeap);
        this.requestTimes = new RequestTimes(LOG, ticker, options::warningApplyDuration, parts.metrics());
        this.defragmentation = new Defragmentation(state.backend(), options.snapDirectory(), ticker);
        this.databaseImages = new DatabaseImages(loops.state(), state.backend(), state.membership(), parts.databases());

        this.ids = new RequestIds(memberId(), environment.clock());
        this.leadership =
                new Leadership(loops.raft(), ticker, options.electionTimeout(), () -> peers().connectedSince());
        this.proposals = new Proposals<>(
                ticker, loops.raft(), options.requestTimeout(), leadership::timeoutReason, parts.metrics());
        this.slowDisk = new SlowDisk(LOG, ticker, options.heartbeat(), parts.metrics());
        this.logWriter = new LogWriter(
                loops.log(),
                loops.background(),
                opened.wal(),
                ticker,
                slowDisk,
                readies -> consensus().appended(readies),
                this::fail);
        this.consensus = new ConsensusLoop(
                memberId(),
                loops.raft(),
                newRaft(),
                opened.log(),
                new ConsensusOutlets(this, parts.metrics()),
                options.heartbeat());
        this.applier = new Applier(
                loops.apply(),
                state.backend(),
                state.store(),
                state.membership(),
                commandChain(),
                options.skippedEntries(),
                proposals,
                new ApplyEffects(this));
        this.readIndexes = new ReadIndexes(
                loops.raft(),
                ticker,
                ids,
                consensus::readIndex,
                applier::appliedIndex,
                new PendingRevokes(opened.log(), applier::appliedIndex)::appliedUpTo,
                options.requestTimeout(),
                parts.metrics());

        this.snapshotSender = new SnapshotSender(
                databaseImages, () -> peers().transport(), id -> consensus.reportSnapshot(id, false), loops.raft());
        this.snapshotInstaller =
                new SnapshotInstaller(state, opened.files(), parts.metrics(), loops.state(), this::fail);
        this.snapshots = new Snapshots(
                options,
                environment.memory(),
                opened.snapshotIndex(),
                state.backend(),
                opened.files(),
                logWriter,
                loops.state(),
                new SnapshotContext(),
                this::fail);
        this.storageVersion = new StorageVersion(state.membership(), opened.versionInLog(), snapshots::takeNow);
        this.engineSwitch = new EngineSwitch(
                state.backend(),
                opened.files(),
                parts.engines(),
                new EngineRecord(environment.disk(), options.ownDirectory()),
                snapshots,
                applier::appliedIndex,
                loops.state(),
                this::fail);

        this.leaseExpiry = newLeaseExpiry();
        this.leaseKeeping = newLeaseKeeping();

        this.reconfiguration = newReconfiguration();
        this.promotion = newPromotion();
        this.handover = new Handover(
                memberId(),
                leadership::leader,
                state.membership(),
                consensus::transferLeadership,
                loops.raft(),
                ticker,
                options.electionTimeout(),
                options.requestTimeout());
        this.resignation = new Resignation(
                consensus,
                () -> 0 < peers().connectedVoters(),
                loops.raft(),
                ticker,
                options.electionTimeout(),
                options.requestTimeout());
        this.memberVersions = new MemberVersions(memberId(), state.membership(), this::peerClient, maxClusterVersion());
        this.clusterVersions =
                new ClusterVersions(loops.raft(), state.membership(), this::isLeader, memberVersions, writes::propose);
        this.downgrades = new Downgrades(state.membership(), reads::linearizable, writes::propose);
        this.corruptionChecks = new CorruptionChecks(
                new CorruptionChecks.Own(
                        memberId(),
                        opened.clusterId(),
                        revision -> offload(() -> state.store().hashKv(revision)),
                        state.store()::compactionHashes,
                        reads::linearizable,
                        this::isLeader,
                        closed::get),
                state.membership(),
                this::peerClient,
                writes::raiseCorruptAlarm);
        this.peers = newPeers(listener);
        this.joining = new Joining(
                options,
                state.membership(),
                leadership::leader,
                peers,
                consensus::campaignSoon,
                writes::publish,
                loops.raft(),
                ticker);
    }

    long memberId() {
        return opened.memberId();
    }

    boolean isLeader() {
        return consensus.view().leader() == memberId();
    }

    /** Starts to watch all loops and both disks. */
    void startWatchdog() {
        loops.watchBy(watchdog);
        watchdog.watchDisk("the disk of the log", loops.log(), logWriter::probe);
        if (options.fsync()) {
            watchdog.watchDisk("the disk of the database", loops.commit(), () -> environment
                    .disk()
                    .syncDirectory(options.memberDirectory()));
        }
        watchdog.start(new Watchdog.Duties(
                () -> consensus.view().commit(),
                applier::appliedIndex,
                () -> state.alarms().list(Alarms.CORRUPT).stream().anyMatch(alarm -> alarm.memberId() == memberId()),
                consensus::setUnfit));
    }

    /** Runs a job that may block or take long. */
    <T> CompletableFuture<T> offload(Callable<T> job) {
        return unanswered.keep(Reads.on(loops.background(), job));
    }

    /** Returns whether the member has failed. */
    boolean hasFailed() {
        return failed.get();
    }

    /** Returns whether the member has stopped accepting requests. */
    boolean isOver() {
        return closed.get() || failed.get();
    }

    /** Stops serving requests after a fatal error. Thread-safe; only the first call has an effect. */
    void fail(Throwable cause) {
        if (failed.compareAndSet(false, true)) {
            proposals.end(ErrorCode.STOPPED);
            failure.accept(cause);
        }
    }

    /**
     * Called on any thread that finds damage in the store. During the start, the exception itself refuses the start.
     */
    private void damaged(DamagedStoreException damage) {
        if (takesPart) {
            watchdog.damaged(damage);
        }
    }

    /** Closes every part, even if one of them fails to close: the process may continue and start the member again. */
    void close() {
        Stream.<AutoCloseable>of(
                        () -> proposals.end(ErrorCode.STOPPED),
                        tenant,
                        watchdog::close,
                        joining::stop,
                        logins,
                        state.auth(),
                        consensus::stop,
                        loops.raft(),
                        peers::close,
                        logWriter::flush,
                        loops.log(),
                        loops.apply(),
                        engineSwitch::close,
                        snapshotInstaller::close,
                        hub,
                        loops.watch(),
                        () -> loops.reads().forEach(EventLoop::close),
                        state.store(),
                        loops.background(),
                        state.backend(),
                        loops.commit())
                .forEach(part -> close(part, "failed to stop a part of the member"));
        close(opened.wal(), "failed to close the write-ahead log");
        close(opened.lock(), "failed to unlock the data directory");
        unanswered.end();
        close(admission, "failed to close the audit log");
    }

    private static void close(AutoCloseable closeable, String message) {
        try {
            closeable.close();
        } catch (Exception | AssertionError e) {
            LOG.atWarn().setCause(e).log(message);
        }
    }

    // ------------------------------------------------------------ the parts, one by one

    private StateMachine newStateMachine() {
        var backend = opened.backend();
        Lessor lessor = parts.lessors()
                .open(
                        backend,
                        new LessorOptions(options.minLeaseTtlSeconds(), options.enabled(FeatureGate.LEASE_CHECKPOINT)),
                        leaseClock,
                        environment.random());
        var store = parts.stores().open(backend, lessor, options.store(environment.memory()), loops.background());
        var alarms = new Alarms(backend, parts.metrics());
        return new StateMachine(backend, store, lessor, opened.membership(), alarms, newAuthStore());
    }

    private AuthStore newAuthStore() {
        try {
            return parts.auths().open(opened.backend(), options.auth(), environment);
        } catch (IllegalArgumentException e) {
            throw new StartException(String.valueOf(e.getMessage()));
        }
    }

    private WatchHub newWatchHub() {
        return parts.watches()
                .open(
                        state.store(),
                        new WatchOptions(
                                options.progressNotifyInterval(),
                                options.requestBytesMax(environment.memory()) + MESSAGE_OVERHEAD_BYTES,
                                permissions::watchRefusal),
                        environment,
                        loops.watch());
    }

    /** Returns the heap use of the data. It includes the records of an in-memory engine. */
    private long dataBytesInHeap() {
        var backend = state.backend();
        return state.store().indexBytes() + state.lessor().heapBytes() + (backend.durable() ? 0 : backend.diskBytes());
    }

    private Raft newRaft() {
        var config = RaftConfig.of(memberId(), environment.random())
                .withTicks(Math.max(ELECTION_TICKS_MIN, options.electionTicks()), 1)
                .withElections(options.config().get(Setting.PRE_VOTE), true)
                .withApplied(state.backend().consistentIndex());
        var flow = config.flow();
        // A follower keeps appends in memory until they are on its disk. Its heap is assumed to be like this one.
        long unanswered = Math.max(flow.maxMessageBytes(), environment.memory().part(Share.REPLICATION));
        return new Raft(config.withFlow(flow.maxMessageBytes(), flow.maxInflightMessages(), unanswered), opened.log());
    }

    /** Returns the chain of guards for committed commands, with the executor at its end. */
    private CommandExecutor commandChain() {
        var alarms = state.alarms();
        var execution = new CommandExecution(
                state.store(), state.lessor(), alarms, state.membership(), state.auth(), hub::accessChanged);
        var permitted = new AuthGuard(permissions, new QuotaGuard(quota, writes::raiseSpaceAlarm, execution));
        var guarded = new CorruptGuard(alarms, new SpaceGuard(alarms, permitted));
        return new Observation(
                (envelope, index, wanted) -> {
                    beforeApplying(envelope.command());
                    return guarded.execute(envelope, index, wanted);
                },
                ticker,
                requestTimes,
                parts.metrics());
    }

    /** Handles the effects of a command that only an etcd on the same data directory would notice. */
    private void beforeApplying(Command command) {
        v2Keys.refuseIn(command);
        if (command instanceof ClusterVersionSet set) {
            storageVersion.setting(set.version());
        }
    }

    private final class SnapshotContext implements Snapshots.Context {
        @Override
        public ConfState confState() {
            return state.membership().confState();
        }

        @Override
        public Bytes legacyStore() {
            return state.membership().legacyStore();
        }

        @Override
        public void stateSaved(long index) {
            try {
                opened.files().received().deleteUpTo(index);
            } catch (IOException e) {
                LOG.atWarn().setCause(e).log("failed to delete a received database");
            }
        }

        @Override
        public long entriesNeededAfter() {
            return snapshotSender.keptFrom();
        }

        @Override
        public void taken(Snapshot snapshot, long compactIndex) {
            consensus.snapshotTaken(snapshot, compactIndex);
        }
    }

    private LeaseExpiry newLeaseExpiry() {
        Metrics.Counter expired = parts.metrics()
                .counter("etcd_debugging_server_lease_expired_total", "The total number of expired leases.");
        return new LeaseExpiry(
                loops.apply(), ticker, leaseClock, state.lessor(), writes, options.requestTimeout(), expired::add);
    }

    private LeaseKeeping newLeaseKeeping() {
        return new LeaseKeeping(
                new LeaseKeeping.Cluster(memberId(), leadership::leader, state.membership(), this::peerClient),
                loops.raft(),
                ticker,
                state.lessor(),
                leaseExpiry,
                new LeaseKeeping.Proofs(reads::linearizable, reads::leasesCurrent),
                options.requestTimeout());
    }

    private Reconfiguration newReconfiguration() {
        var guard = new QuorumGuard(
                options.strictReconfigCheck(),
                memberId(),
                state.membership(),
                id -> peers().activeSinceNanos(id),
                ticker);
        return new Reconfiguration(
                state.membership(),
                parts.memberships(),
                guard,
                consensus::proposeConfChange,
                proposals,
                ids,
                loops.raft(),
                environment.clock());
    }

    private Promotion newPromotion() {
        var standing = new Promotion.Standing(
                memberId(),
                leadership::leader,
                consensus::status,
                () -> consensus.view().commit(),
                applier::appliedIndex);
        return new Promotion(
                standing,
                reconfiguration,
                state.membership(),
                this::peerClient,
                loops.raft(),
                ticker,
                options.requestTimeout(),
                parts.metrics());
    }

    /**
     * Returns the highest cluster version to set. In the data directory of an etcd, the version stays as it is unless a
     * higher one is configured. Otherwise that etcd could not open it again.
     */
    private ReleaseVersion maxClusterVersion() {
        var highest = options.maxClusterVersion();
        if (!opened.ofEtcd()
                || !options.config().get(Setting.MAX_CLUSTER_VERSION).isEmpty()) {
            return highest;
        }
        // A database without a version may be that of any etcd.
        var kept = ReleaseVersion.parse(state.membership().clusterVersion())
                .filter(version -> !version.equals(ReleaseVersion.LOWEST))
                .orElse(ReleaseVersion.SUPPORTED_LOWEST);
        if (kept.compareTo(highest) < 0) {
            LOG.atInfo()
                    .addKeyValue("cluster-version", kept.brief())
                    .log(
                            "keeping the cluster version of the etcd that has used this data directory, so that it can start on it again; to raise the version, start all members with --max-cluster-version="
                                    + highest.brief());
        }
        return kept;
    }

    /**
     * Listens before anything else, like etcd. So another process at the same address is noticed early, and peers get
     * an answer at once.
     */
    private PeerListener listen() {
        try {
            return parts.transports()
                    .securedBy(options.config())
                    .listen(options.config().get(Setting.LISTEN_PEER_URLS), environment);
        } catch (IOException e) {
            throw new StartException("cannot listen at --listen-peer-urls: " + e.getMessage(), e);
        }
    }

    private Peers newPeers(PeerListener listener) {
        var transport = listener.open(
                options.transport(memberId(), opened.clusterId()),
                new PeerTraffic(consensus, state.membership(), this::fail),
                new PeerAnswers(this));
        return new Peers(memberId(), state.membership(), leadership::leader, transport, parts.metrics());
    }

    private Peers peers() {
        return peers;
    }

    /** Returns the state of this member. */
    MemberStatus status() {
        var view = consensus.view();
        var membership = state.membership();
        // Read this size first: both grow, and the part in use must not exceed the whole.
        long sizeInUse = state.backend().sizeInUseBytes();
        return new MemberStatus(
                memberId(),
                opened.clusterId(),
                view.term(),
                view.leader(),
                membership.member(memberId()).map(MemberInfo::learner).orElse(false),
                view.commit(),
                applier.appliedIndex(),
                state.store().revision(),
                membership.clusterVersion(),
                storageVersion.current(),
                state.backend().sizeBytes(),
                sizeInUse,
                options.quotaBytes(),
                state.alarms().list(Alarms.NONE));
    }

    PeerClient peerClient() {
        return peers.client();
    }

    private ConsensusLoop consensus() {
        return consensus;
    }
}
