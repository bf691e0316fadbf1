// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.recovery;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerLeaseResponse;
import org.kvorum.api.transport.PeerQuery;
import org.kvorum.api.transport.PeerService;
import org.kvorum.api.transport.PeerVersions;
import org.kvorum.api.transport.PromoteReply;
import org.kvorum.api.wal.Wal;
import org.kvorum.api.wal.WalRecovery;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.raft.ConfChangeType;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.Message;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftCodec;
import org.kvorum.raft.RaftLog;
import org.kvorum.raft.ReadState;
import org.kvorum.raft.Ready;
import org.kvorum.raft.Snapshot;
import org.kvorum.raft.SoftState;
import org.kvorum.server.cluster.LiveMemberGuard;
import org.kvorum.server.cluster.Peers;
import org.kvorum.server.cluster.RaftPeerHandler;
import org.kvorum.server.cluster.RemovedException;
import org.kvorum.server.log.ConsensusLoop;
import org.kvorum.server.log.ConsensusOutput;
import org.kvorum.server.log.LogReads;
import org.kvorum.server.log.LogWriter;
import org.kvorum.server.log.SlowDisk;
import org.kvorum.server.request.PeerRequests;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.start.WalMetadata;
import org.kvorum.server.state.ReceivedDatabases;
import org.slf4j.LoggerFactory;

/**
 * Raft for a member whose WAL is intact, but whose store is not. It votes and replicates, so the cluster tolerates as
 * many failures as before. It applies only membership changes, and becomes the leader only if no other member can.
 */
final class Voter implements ConsensusOutput, PeerService, AutoCloseable {
    private final WalMetadata identity;
    private final Membership membership;
    private final Supplier<CompletionStage<RepairReport>> report;
    private final Consumer<Throwable> failure;
    private final Wal wal;
    private final List<EventLoop> loops;
    private final ConsensusLoop consensus;
    private final LogWriter writer;
    private final Peers peers;

    /** Without a store there is no snapshot, so all entries stay in the WAL, and the next start reads them. */
    private long bytesLeft;

    /**
     * What the WAL has.
     *
     * @param start the snapshot before the entries
     * @param membership the members at that snapshot
     */
    record Log(WalSnapshot start, WalRecovery content, RaftLog memory, Membership membership) {}

    /**
     * Connects to the other members; owns the WAL and the peer port from now on.
     *
     * @param received called with the snapshot of each database that has arrived
     * @param failure called if it cannot continue
     */
    Voter(
            MemberParts parts,
            ServerSettings options,
            Log log,
            Supplier<CompletionStage<RepairReport>> report,
            Consumer<Snapshot> received,
            Consumer<Throwable> failure) {
        var environment = parts.environment();
        var listener = parts.listen(options);
        this.identity = WalMetadata.decode(log.content().metadata());
        this.membership = log.membership();
        this.report = report;
        this.failure = failure;
        this.wal = log.content().wal();
        this.bytesLeft = environment.memory().heapBytes() / 4;
        var raftLoop = listener.newEventLoop(environment, "kvorum-raft", failure);
        var walLoop = environment.newEventLoop("kvorum-wal", failure);
        this.loops = List.of(raftLoop, walLoop);
        var memory = log.memory();
        this.consensus = new ConsensusLoop(
                identity.memberId(),
                raftLoop,
                new Raft(
                        options.raft(identity.memberId(), environment)
                                .withApplied(log.start().index()),
                        memory),
                memory,
                new LogReads(memory, wal, walLoop, failure),
                environment.memory(),
                options.heartbeat(),
                environment.failPoints());
        this.writer = new LogWriter(
                walLoop,
                walLoop,
                wal,
                environment.ticker(),
                new SlowDisk(
                        LoggerFactory.getLogger(SlowDisk.class),
                        environment.ticker(),
                        options.heartbeat(),
                        Metrics.none()),
                consensus::appended,
                failure,
                environment.failPoints(),
                () -> null);
        this.peers = new Peers(
                identity.memberId(), membership, () -> consensus.view().leader(), Metrics.none());
        consensus.attach(this);
        peers.attach(listener.open(
                options.transport(identity.memberId(), identity.clusterId()),
                new RaftPeerHandler(
                        consensus,
                        membership,
                        (file, index) -> ReceivedDatabases.check(parts.databases(), environment.disk(), file, index),
                        message -> {
                            if (message instanceof Message.InstallSnapshot snapshot) {
                                received.accept(snapshot.snapshot());
                                return true;
                            }
                            return consensus.receive(message);
                        },
                        call -> {},
                        new LiveMemberGuard(identity.memberId(), parts.memberships(), peers),
                        failure,
                        environment.failPoints()),
                this));
    }

    void start() {
        peers.connect(List.of());
        // Any task of the Raft loop may apply entries, which needs the transport.
        consensus.declineLeadership(role -> {});
        consensus.start(Duration.ZERO);
    }

    long term() {
        return consensus.view().term();
    }

    /** Returns the connected members, as if they had just tried to connect. */
    List<PeerCall> calls() {
        return membership.members().stream()
                .filter(other -> peers.activeSinceNanos(other.id()).isPresent())
                .map(other -> new PeerCall(identity.clusterId(), other.id(), identity.memberId(), other.peerUrls()))
                .toList();
    }

    @Override
    public void close() throws IOException {
        consensus.stop();
        loops.forEach(EventLoop::close);
        peers.close();
        wal.close();
    }

    // ------------------------------------------------------------ the output of Raft

    @Override
    public void write(Ready ready) {
        writer.write(ready);
    }

    @Override
    public void flush() {
        writer.flush();
    }

    @Override
    public void apply(List<Entry> committed) {
        for (var entry : committed) {
            bytesLeft -= RaftCodec.entrySize(entry);
            if (entry.type() == EntryType.CONF_CHANGE) {
                var change = Optional.of(RaftCodec.decodeConfChange(entry.data()))
                        .filter(each -> membership.validate(each).isEmpty());
                change.ifPresent(membership::apply);
                change.ifPresent(peers::connect);
                consensus.confChangeApplied(
                        change,
                        configuration -> change.filter(each -> each.type() == ConfChangeType.REMOVE_NODE)
                                .ifPresent(removal -> removed(removal.nodeId())));
            }
        }
        consensus.applied(committed.getLast().index());
        if (bytesLeft < 0) {
            failure.accept(
                    new IOException("the entries since the last snapshot are larger than a quarter of the heap"));
        }
    }

    private void removed(long id) {
        if (id == identity.memberId()) {
            failure.accept(new RemovedException());
        } else {
            peers.disconnect(id);
        }
    }

    @Override
    public void install(Snapshot snapshot) {
        throw new AssertionError("snapshots are not passed to Raft during recovery");
    }

    @Override
    public void send(List<Message> messages) {
        peers.send(messages, snapshot -> consensus.reportSnapshot(snapshot.to(), false));
    }

    @Override
    public void read(List<ReadState> reads) {}

    @Override
    public void changed(SoftState state) {}

    // ------------------------------------------------------------ requests of other members

    @Override
    public List<MemberInfo> members() {
        return membership.members();
    }

    @Override
    public MemberStatus status() {
        var view = consensus.view();
        return new MemberStatus(
                identity.memberId(),
                identity.clusterId(),
                view.term(),
                view.leader(),
                false,
                view.commit(),
                0,
                0,
                "",
                "",
                0,
                0,
                0,
                List.of(),
                MemberStatus.CANNOT_LEAD);
    }

    @Override
    public PeerVersions versions() {
        return PeerRequests.versions(membership);
    }

    @Override
    public CompletionStage<LogDigest> logDigest() {
        return consensus.digest(identity.clusterId(), identity.memberId());
    }

    @Override
    public CompletionStage<Optional<RepairReport>> repairReport() {
        return report.get().thenApply(Optional::of);
    }

    @Override
    public CompletionStage<PeerLeaseResponse> renewLease(long leaseId) {
        return refused();
    }

    @Override
    public CompletionStage<List<Long>> renewLeases(List<Long> leaseIds) {
        return refused();
    }

    @Override
    public CompletionStage<PeerLeaseResponse> leaseTimeToLive(long leaseId, boolean withKeys) {
        return refused();
    }

    @Override
    public CompletionStage<PromoteReply> promote(long memberId, String token) {
        return refused();
    }

    @Override
    public CompletionStage<KvHash> hashKv(long revision) {
        return refused();
    }

    @Override
    public CompletionStage<Boolean> downgradeEnabled() {
        return refused();
    }

    @Override
    public CompletionStage<Void> sendDatabase(long to) {
        return refused();
    }

    @Override
    public CompletionStage<Optional<Bytes>> respond(PeerQuery query) {
        return refused();
    }

    @Override
    public Optional<String> fetchQuery(PeerQuery query) {
        return Optional.empty();
    }

    private static <T> CompletionStage<T> refused() {
        return CompletableFuture.failedFuture(new RequestException(ErrorCode.CORRUPT));
    }
}
