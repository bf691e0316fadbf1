// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.DowngradeAction;
import org.kvorum.api.member.FeatureGate;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.MemberChange;
import org.kvorum.api.member.MemberCluster;
import org.kvorum.api.member.MemberDiagnostics;
import org.kvorum.api.member.MemberFault;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberKeys;
import org.kvorum.api.member.MemberLeases;
import org.kvorum.api.member.MemberMaintenance;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.MemberUsers;
import org.kvorum.api.member.Method;
import org.kvorum.api.member.Request;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.member.Setting;
import org.kvorum.api.member.StorageState;
import org.kvorum.api.member.Usage;
import org.kvorum.api.snapshot.SnapshotImage;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.Command;
import org.kvorum.command.CompactionRequest;
import org.kvorum.command.KeyRange;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestText;
import org.kvorum.command.Touch;
import org.kvorum.command.TxnRequest;
import org.kvorum.raft.Entry;
import org.kvorum.raft.RaftStatus;
import org.kvorum.server.apply.Transactions;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.state.DatabaseImages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One member: starts and stops the parts from {@link MemberAssembly}, and passes requests to them. */
public final class RunningMember
        implements Member,
                MemberKeys,
                MemberLeases,
                MemberCluster,
                MemberMaintenance,
                MemberUsers,
                MemberDiagnostics,
                AutoCloseable {
    /** How long another member may take to report its state. */
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

    private static final List<Touch> ALL_KEYS = List.of(Touch.read(KeyRange.prefix(Bytes.EMPTY)));
    private static final Logger LOG = LoggerFactory.getLogger(RunningMember.class);

    private final MemberAssembly parts;
    private final ServerSettings options;
    private final MemberMetrics metrics;
    private final WatchHub watches;
    private @Nullable AutoCompactor compactor;

    /**
     * Opens the data of a member, but does not start it.
     *
     * @param kept tracks open resources; the caller closes them if this constructor or {@link #begin} fails
     * @param failure called once if the member fails and must stop
     */
    RunningMember(Parts parts, KeptOpen kept, ServerSettings options, Consumer<Throwable> failure) {
        this.parts = new MemberAssembly(parts, kept, options, failure);
        this.options = options;
        this.watches = this.parts.admission.guard(this.parts.hub);
        this.metrics = new MemberMetrics(parts.metrics(), this, options);
    }

    // ------------------------------------------------------------ start and stop

    /** Starts the consensus. Completes when the member has joined its cluster, or has tried that for five seconds. */
    CompletableFuture<Void> begin() {
        LOG.atInfo()
                .addKeyValue("local-member-id", Long.toHexString(memberId()))
                .addKeyValue("cluster-id", Long.toHexString(clusterId()))
                .addKeyValue("storage-engine", parts.opened.files().engine().name())
                .addKeyValue("applied-index", parts.applier.appliedIndex())
                .addKeyValue("revision", store().revision())
                .log("starting raft member");
        int requestBytesMax = options.requestBytesMax(parts.environment.memory());
        if (requestBytesMax < options.config().get(Setting.MAX_REQUEST_BYTES)) {
            LOG.atWarn()
                    .addKeyValue("max-request-bytes", options.config().get(Setting.MAX_REQUEST_BYTES))
                    .addKeyValue("limit", requestBytesMax)
                    .log(
                            "requests are limited to a twelfth of the heap and to 256 MiB, which is less than --max-request-bytes");
        }

        if (options.enabled(FeatureGate.INITIAL_CORRUPT_CHECK)) {
            parts.corruptionChecks.checkBeforeStart();
        }
        compactor = newCompactor(options.config());
        parts.opened.accept().run();
        parts.defragmentation.runIfWorthwhile(options.bootstrapDefragThresholdBytes());
        parts.leaseExpiry.start();
        parts.peers.connect(parts.opened.remotes());
        parts.takesPart = true;
        parts.consensus.start();
        parts.startWatchdog();
        parts.joining.hastenElection();
        parts.clusterVersions.start();
        parts.downgrades.endWhenReached(
                parts.loops.raft(),
                options.downgradeCheckInterval(),
                this::isLeader,
                parts.memberVersions,
                parts.closed::get);
        parts.corruptionChecks.compareRegularly(
                parts.loops.raft(), options.config().get(Setting.CORRUPT_CHECK_TIME));
        if (options.enabled(FeatureGate.COMPACT_HASH_CHECK)) {
            parts.corruptionChecks.compareCompactionsRegularly(
                    parts.loops.raft(), options.config().get(Setting.COMPACT_HASH_CHECK_TIME));
        }
        if (options.autoPromoteLearners()) {
            parts.promotion.promoteAutomatically(parts.closed::get);
        }
        return parts.joining.publish();
    }

    private AutoCompactor newCompactor(MemberSettings settings) {
        var made =
                new AutoCompactor(parts.loops.background(), this::isLeader, store()::revision, revision -> parts.writes
                        .propose(new CompactionRequest(revision, false))
                        .thenApply(done -> true));
        made.start(settings.get(Setting.AUTO_COMPACTION_MODE), settings.get(Setting.AUTO_COMPACTION_RETENTION));
        return made;
    }

    /** Applies new settings. Settings that are read only at a start have no effect. */
    public synchronized void reconfigure(MemberSettings next) {
        var before = options.config();
        options.renew(next);
        parts.admission.reconfigure(next);
        boolean compaction = Stream.of(Setting.AUTO_COMPACTION_MODE, Setting.AUTO_COMPACTION_RETENTION)
                .anyMatch(setting -> !before.get(setting).equals(next.get(setting)));
        if (compaction && compactor != null && !parts.closed.get()) {
            // Create the new one first: if its settings are invalid, the old one continues.
            var renewed = newCompactor(next);
            compactor.stop();
            compactor = renewed;
        }
    }

    /** Transfers the leadership, and declines it from now on. Completes when another member leads, or none can. */
    CompletableFuture<Void> resign() {
        return parts.isOver() ? CompletableFuture.completedFuture(null) : parts.resignation.run();
    }

    /** Like {@link #resign}, but blocks. */
    void handOver() {
        try {
            // The limit is for a loop of the consensus that is stalled.
            resign().get(options.requestTimeout().toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.atWarn().addKeyValue("error", e.toString()).log("stopping without a leadership transfer");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Transfers the leadership, stops accepting requests, writes committed entries to disk, and closes all files. */
    @Override
    public void close() {
        handOver();
        abort();
    }

    /**
     * Closes all files like {@link #close}, but does not transfer the leadership: for the other members, it looks like
     * a crash.
     */
    void abort() {
        if (parts.closed.compareAndSet(false, true)) {
            metrics.close();
            parts.close();
        }
    }

    // ------------------------------------------------------------ requests

    @Override
    public <T> CompletableFuture<T> admit(Request request, Caller caller, Supplier<CompletableFuture<T>> action) {
        return parts.admission.run(request, caller, false, permitted -> action.get());
    }

    /** Admits a request without keys. Its answer fails when the member stops. */
    private <T> CompletableFuture<T> admit(
            Method method, String text, Caller caller, Supplier<CompletableFuture<T>> action) {
        return admit(Request.withoutKeys(method, text), caller, () -> parts.unanswered.keep(action.get()));
    }

    /** Admits a change that is no command. */
    private <T> CompletableFuture<T> change(
            Method method, String text, Caller caller, Supplier<CompletableFuture<T>> action) {
        return admit(method, text, caller, () -> parts.writes.unlessRefused(action));
    }

    @Override
    public List<Usage> usage() {
        return parts.admission.usage();
    }

    @Override
    public CompletableFuture<ApplyResult> propose(Command command, Caller caller) {
        return parts.admission.run(
                Request.of(command), caller, true, permitted -> parts.writes.propose(command, permitted));
    }

    @Override
    public CompletableFuture<ApplyResult> proposeWithPassword(
            String password, Function<String, AuthCommand> command, Caller caller) {
        return parts.admission.run(Request.of(command.apply("")), caller, true, permitted -> parts.unanswered
                .keep(parts.logins.hash(password, caller))
                .thenCompose(hash -> parts.writes.propose(command.apply(hash), permitted)));
    }

    @Override
    public CompletableFuture<RangeResult> range(RangeRequest request, Caller caller) {
        return parts.admission.run(
                Request.of(request),
                caller,
                !request.serializable(),
                permitted -> parts.reads.range(request, permitted));
    }

    @Override
    public CompletableFuture<WriteResult> txn(TxnRequest request, Caller caller) {
        return Transactions.isReadOnly(request)
                ? parts.admission.run(
                        Request.of(request),
                        caller,
                        !Transactions.isSerializable(request),
                        permitted -> parts.reads.txn(request, permitted))
                : propose(request, caller).thenApply(result -> ((ApplyResult.Kv) result).result());
    }

    @Override
    public CompletableFuture<Void> linearizableRead() {
        return parts.reads.linearizable();
    }

    @Override
    public CompletableFuture<Long> renewLease(long id, Caller caller) {
        var request =
                new Request(Method.LEASE_KEEP_ALIVE, Touch.ofLease(Touch.Kind.KEEP, id), () -> RequestText.lease(id));
        return admit(request, caller, () -> parts.unanswered.keep(parts.reads.renewLease(id)));
    }

    @Override
    public CompletableFuture<Lessor.LeaseInfo> leaseTimeToLive(long id, boolean keys, Caller caller) {
        var request = new Request(
                Method.LEASE_TIME_TO_LIVE,
                keys ? Touch.ofLease(Touch.Kind.READ, id) : List.of(),
                () -> RequestText.lease(id));
        return admit(request, caller, () -> parts.unanswered.keep(parts.reads.lease(id, keys, caller)));
    }

    @Override
    public CompletableFuture<List<Long>> leaseIds(Caller caller) {
        return admit(Method.LEASE_LEASES, "", caller, () -> parts.reads.leaseIds(caller));
    }

    @Override
    public CompletableFuture<String> authenticate(String username, String password, Caller caller) {
        return change(
                Method.AUTHENTICATE,
                RequestText.text("name", username),
                caller,
                () -> parts.logins.authenticate(username, password, caller));
    }

    @Override
    public CompletableFuture<Void> defragment(Caller caller) {
        // A defragmentation moves only some pages. Read all records first, so that it does not succeed on damaged data.
        return admit(Method.DEFRAGMENT, "", caller, () -> parts.offload(() -> store().hash())
                .thenCompose(read -> parts.defragmentation.run()));
    }

    @Override
    public StorageState storage() {
        return parts.engineSwitch.state();
    }

    @Override
    public CompletableFuture<Void> switchEngine(String engine, Caller caller) {
        return admit(
                Method.SWITCH_ENGINE,
                RequestText.text("engine", engine),
                caller,
                () -> parts.isOver()
                        ? CompletableFuture.failedFuture(new RequestException(ErrorCode.STOPPED))
                        : parts.engineSwitch.to(engine));
    }

    @Override
    public CompletableFuture<MemberChange> addMember(List<String> peerUrls, boolean learner, Caller caller) {
        return change(
                Method.MEMBER_ADD,
                text(peerUrls) + "learner:" + learner,
                caller,
                () -> parts.reconfiguration.add(peerUrls, learner));
    }

    @Override
    public CompletableFuture<MemberChange> removeMember(long id, Caller caller) {
        return change(Method.MEMBER_REMOVE, RequestText.member(id), caller, () -> parts.reconfiguration.remove(id));
    }

    @Override
    public CompletableFuture<MemberChange> updateMember(long id, List<String> peerUrls, Caller caller) {
        return change(
                Method.MEMBER_UPDATE,
                RequestText.member(id) + text(peerUrls),
                caller,
                () -> parts.reconfiguration.update(id, peerUrls));
    }

    private static String text(List<String> peerUrls) {
        return RequestText.text("peer_urls", String.join(",", peerUrls));
    }

    @Override
    public CompletableFuture<MemberChange> promoteMember(long id, Caller caller) {
        return change(
                Method.MEMBER_PROMOTE,
                RequestText.member(id),
                caller,
                () -> parts.promotion.promote(id, caller.token()));
    }

    @Override
    public CompletableFuture<Void> moveLeader(long transferee, Caller caller) {
        return admit(Method.MOVE_LEADER, RequestText.member(transferee), caller, () -> parts.handover.to(transferee));
    }

    @Override
    public CompletableFuture<String> downgrade(DowngradeAction action, String version, Caller caller) {
        var text = "action:" + action + " " + RequestText.text("version", version);
        return change(Method.DOWNGRADE, text, caller, () -> parts.downgrades
                .run(action, version)
                .thenApply(clusterVersion -> {
                    parts.clusterVersions.hasten();
                    return clusterVersion;
                }));
    }

    @Override
    public CompletableFuture<SnapshotImage> snapshot(Caller caller) {
        return admit(
                new Request(Method.SNAPSHOT, ALL_KEYS, () -> ""),
                caller,
                () -> parts.unanswered.keep(parts.databaseImages.take().thenApply(DatabaseImages.Image::image)));
    }

    @Override
    public CompletableFuture<RaftStatus> raft() {
        return parts.unanswered.keep(parts.consensus.status());
    }

    @Override
    public CompletableFuture<List<Entry>> raftLog(long fromIndex, int countMax, Caller caller) {
        var request = new Request(Method.RAFT_LOG, ALL_KEYS, () -> "index:" + fromIndex + " count:" + countMax);
        return admit(request, caller, () -> parts.unanswered.keep(parts.consensus.entries(fromIndex, countMax)));
    }

    @Override
    public <T> CompletableFuture<T> offload(Callable<T> job) {
        return parts.offload(job);
    }

    // ------------------------------------------------------------ state

    @Override
    public long memberId() {
        return parts.memberId();
    }

    @Override
    public long clusterId() {
        return parts.opened.clusterId();
    }

    @Override
    public long term() {
        return parts.consensus.view().term();
    }

    @Override
    public long leader() {
        return parts.consensus.view().leader();
    }

    @Override
    public CompletableFuture<Void> election() {
        return parts.leadership.election();
    }

    @Override
    public CompletableFuture<Void> joined() {
        return parts.joining.joined();
    }

    @Override
    public Optional<MemberFault> fault() {
        return parts.watchdog.fault();
    }

    @Override
    public MemberStatus status() {
        return parts.status();
    }

    @Override
    public CompletableFuture<List<MemberStatus>> statuses() {
        var answers = members().stream()
                .filter(member -> member.id() != memberId())
                .map(member -> parts.peerClient()
                        .status(member.peerUrls(), STATUS_TIMEOUT)
                        .<Optional<MemberStatus>>handle((status, failure) -> Optional.ofNullable(status))
                        .toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> Stream.concat(
                                Stream.of(status()), answers.stream().flatMap(answer -> answer.join().stream()))
                        .toList());
    }

    @Override
    public List<AlarmRequest> alarms(int kind) {
        return parts.state.alarms().list(kind);
    }

    @Override
    public List<MemberInfo> members() {
        return parts.state.membership().members();
    }

    @Override
    public String downgradeTarget() {
        return parts.state.membership().downgradeTarget();
    }

    @Override
    public KvStore store() {
        return parts.state.store();
    }

    @Override
    public WatchHub watches() {
        return watches;
    }

    @Override
    public AuthStore auth() {
        return parts.state.auth();
    }

    @Override
    public MemberKeys keys() {
        return this;
    }

    @Override
    public MemberLeases leases() {
        return this;
    }

    @Override
    public MemberCluster cluster() {
        return this;
    }

    @Override
    public MemberMaintenance maintenance() {
        return this;
    }

    @Override
    public MemberUsers users() {
        return this;
    }

    @Override
    public MemberDiagnostics diagnostics() {
        return this;
    }

    @Override
    public Lessor lessor() {
        return parts.state.lessor();
    }

    int pendingProposals() {
        return parts.proposals.size();
    }

    Backend backend() {
        return parts.state.backend();
    }
}
