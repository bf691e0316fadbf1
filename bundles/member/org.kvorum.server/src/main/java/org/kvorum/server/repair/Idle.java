// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.repair;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.api.backup.Position;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.member.Damage;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.Setting;
import org.kvorum.api.member.StartException;
import org.kvorum.api.repair.IdleMember;
import org.kvorum.api.repair.Recovered;
import org.kvorum.api.repair.Repair;
import org.kvorum.api.transport.IdleHandler;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerListener;
import org.kvorum.api.wal.DamagedLogException;
import org.kvorum.api.wal.WalRecovery;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.ClusterMemberAttrSet;
import org.kvorum.command.Envelope;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.HardState;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftCodec;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.log.RequestIds;
import org.kvorum.server.runtime.Damages;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.start.Identity;
import org.kvorum.server.start.Parts;
import org.kvorum.server.state.ReceivedDatabases;
import org.kvorum.text.FileFailure;

/** A member that waits for its repair, with its open port for peers. See {@link IdleMember}. */
public final class Idle implements IdleMember, IdleHandler, AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** A transfer goes on after this time; the next request only waits for it again. */
    private static final Duration TRANSFER_PATIENCE = Duration.ofSeconds(5);

    /** Anybody who reaches the port can call. */
    private static final int CALLS_MAX = 64;

    private final Parts parts;
    private final ServerSettings options;
    private final Repair repair;
    private final EventLoop loop;
    private final Supplier<CompletableFuture<InitialCluster>> founders;
    private final DamagedFiles files;
    private final LastBackup backup;
    private final PeerListener listener;
    private final PeerClient client;

    /** Guarded by itself. */
    private final Set<PeerCall> calls = new LinkedHashSet<>();

    private final Set<Long> sources = ConcurrentHashMap.newKeySet();
    private volatile CompletableFuture<Snapshot> received = new CompletableFuture<>();

    private @Nullable Damage damage;
    private Identity identity = new Identity(0, 0);

    /**
     * Opens the port.
     *
     * @param damage {@code null} if the member has no data
     * @param founders runs the discovery
     * @throws StartException if that fails
     */
    public Idle(
            Parts parts,
            ServerSettings options,
            Repair repair,
            EventLoop loop,
            @Nullable Damage damage,
            Supplier<CompletableFuture<InitialCluster>> founders) {
        this.parts = parts;
        this.options = options;
        this.repair = repair;
        this.loop = loop;
        this.damage = damage;
        this.founders = founders;
        this.files = new DamagedFiles(parts.environment(), options);
        this.backup = new LastBackup(parts, options);
        if (damage != null && damage.part() == Damage.Part.STORE) {
            readIdentity();
        }
        this.listener = parts.listen(options);
        try {
            this.client = parts.transports().securedBy(options.config()).openClient(parts.environment());
        } catch (IOException e) {
            listener.close();
            throw new StartException("cannot connect to other members: " + e.getMessage(), e);
        }
    }

    /** Only a member whose log is whole may keep its id. */
    private void readIdentity() {
        try {
            if (parts.wals().exists(parts.environment().disk(), options.wal())) {
                var log = openLog();
                log.wal().close();
                identity = Identity.decode(log.metadata());
            }
        } catch (DamagedLogException e) {
            damage = Damages.of(e).orElseThrow();
        } catch (IOException e) {
            throw new StartException("cannot read " + options.wal().walDirectory() + ": " + FileFailure.text(e), e);
        }
    }

    private WalRecovery openLog() throws IOException {
        var disk = parts.environment().disk();
        var start = parts.wals().newestSnapshot(disk, options.wal(), Long.MAX_VALUE);
        return parts.wals().open(disk, options.wal(), start.orElse(WalSnapshot.START));
    }

    /** Begins the recovery; completes on the loop. */
    public CompletableFuture<Recovered> recover() {
        var recovered = repair.recover(this);
        listener.idle(this);
        if (identity.memberId() != 0) {
            listener.receiveDatabases(options.transport(identity.memberId(), identity.clusterId()), message -> {
                if (sources.contains(message.from())) {
                    received.complete(message.snapshot());
                }
            });
        }
        return recovered;
    }

    @Override
    public CompletionStage<RepairReport> report() {
        return repair.report();
    }

    @Override
    public void called(PeerCall call) {
        synchronized (calls) {
            if (calls.size() < CALLS_MAX) {
                calls.add(call);
            }
        }
    }

    @Override
    public List<PeerCall> takeCalls() {
        synchronized (calls) {
            var taken = List.copyOf(calls);
            calls.clear();
            return taken;
        }
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public PeerClient peers() {
        return client;
    }

    @Override
    public Optional<Damage> damage() {
        return Optional.ofNullable(damage);
    }

    @Override
    public long memberId() {
        return identity.memberId();
    }

    @Override
    public CompletionStage<InitialCluster> founders() {
        return founders.get();
    }

    @Override
    public CompletionStage<Void> proposeVacancy(MemberInfo through, long clusterId, long oldId) {
        return propose(through, clusterId, parts.memberships().vacancy(oldId));
    }

    @Override
    public CompletionStage<Void> proposeLearner(MemberInfo through, long clusterId, MemberInfo learner) {
        return propose(through, clusterId, parts.memberships().addition(0, learner));
    }

    private CompletionStage<Void> propose(MemberInfo through, long clusterId, ConfChange change) {
        return propose(through, clusterId, new Entry(0, 0, EntryType.CONF_CHANGE, RaftCodec.encode(change)));
    }

    @Override
    public CompletionStage<Void> proposeStart(MemberInfo through, long clusterId, long id) {
        var attributes = new ClusterMemberAttrSet(id, options.name(), options.get(Setting.ADVERTISE_CLIENT_URLS));
        long requestId = new RequestIds(id, parts.environment().clock()).next();
        // In a backup, an entry without a time could make the writes after it count as later than they were.
        long millis = options.get(Setting.BACKUP_TO).isEmpty()
                ? 0
                : parts.environment().clock().millis();
        var data = new Envelope(requestId, "", 0, attributes).encode(millis, Bytes.EMPTY);
        return propose(through, clusterId, Entry.normal(0, 0, data));
    }

    /**
     * The proposal is in the name of the member that takes it. With a removed id in it, the leader would tell that
     * member that it is removed itself.
     */
    private CompletionStage<Void> propose(MemberInfo through, long clusterId, Entry entry) {
        var proposal = new Message.Propose(through.id(), through.id(), List.of(entry));
        return client.propose(through.peerUrls(), options.transport(through.id(), clusterId), proposal, PATIENCE);
    }

    @Override
    public CompletionStage<Optional<Path>> fetchStore(MemberInfo source) {
        var awaited = received;
        CompletableFuture<?> over = awaited;
        if (!awaited.isDone()) {
            try {
                parts.environment().disk().createDirectories(options.snapDirectory());
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
            sources.add(source.id());
            var request = client.requestDatabase(source.peerUrls(), identity.memberId(), TRANSFER_PATIENCE);
            over = CompletableFuture.anyOf(awaited, request.toCompletableFuture());
        }
        return over.thenApplyAsync(
                done -> awaited.isDone() ? Optional.of(use(awaited.join())) : Optional.empty(), loop);
    }

    private Path use(Snapshot snapshot) {
        received = new CompletableFuture<>();
        try {
            return files.locked(() -> install(snapshot));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Does what a follower does with the snapshot of a leader, but keeps the entries that follow it. After a crash, the
     * store is damaged as before, or missing, or the start fills it from the received file.
     */
    private Path install(Snapshot snapshot) throws IOException {
        var file = options.snapDirectory().resolve(ReceivedDatabases.name(snapshot.index()));
        ReceivedDatabases.check(parts.databases(), parts.environment().disk(), file, snapshot.index());
        var log = openLog();
        try (var wal = log.wal()) {
            var state = log.hardState();
            if (snapshot.index() < state.commit()) {
                throw new IOException("the received database is older than the committed log of this member");
            }
            var folder = files.moveStore(snapshot.index());
            wal.saveSnapshot(snapshot);
            long vote = state.term() < snapshot.term() ? 0 : state.vote();
            wal.append(List.of(), new HardState(Math.max(state.term(), snapshot.term()), vote, snapshot.index()));
            wal.sync();
            return folder;
        }
    }

    @Override
    public Path setAside(Damage.Part part) throws IOException {
        return files.locked(() -> part == Damage.Part.STORE ? files.moveStore(0) : files.moveAll());
    }

    @Override
    public boolean hasBackup() throws IOException {
        return backup.exists();
    }

    @Override
    public Position restoreBackup(InitialCluster founders, BackupRepository.Progress progress) throws IOException {
        return backup.restore(founders, progress);
    }

    /** Ends long work on the loop, so that the loop can be closed. Any thread. */
    public void cancel() {
        backup.cancel();
    }

    @Override
    public void close() {
        listener.close();
        client.close();
    }
}
