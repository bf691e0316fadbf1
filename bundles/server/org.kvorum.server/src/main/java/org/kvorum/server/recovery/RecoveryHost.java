// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.recovery;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.extension.MemberExtension;
import org.kvorum.api.extension.RecoveringMember;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.DataSummary;
import org.kvorum.api.member.EventLog;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.Replacement;
import org.kvorum.api.member.StartException;
import org.kvorum.api.member.StepProgress;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerListener;
import org.kvorum.api.transport.RecoveringPeerHandler;
import org.kvorum.api.wal.CorruptWalException;
import org.kvorum.api.wal.WalRecovery;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.ClusterMemberAttrSet;
import org.kvorum.command.Envelope;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.HardState;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftCodec;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.log.RequestIds;
import org.kvorum.server.offline.Offline;
import org.kvorum.server.offline.UnfinishedRestore;
import org.kvorum.server.runtime.CorruptionClassifier;
import org.kvorum.server.runtime.EventFile;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.start.Bootstrap;
import org.kvorum.server.start.FindingFile;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.start.Quarantine;
import org.kvorum.server.state.EngineRecord;
import org.kvorum.server.state.ReceivedDatabases;
import org.kvorum.settings.Setting;
import org.kvorum.text.FileFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member that waits for its recovery, with its open peer port. See {@link RecoveringMember}. */
public final class RecoveryHost implements RecoveringMember, RecoveringPeerHandler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryHost.class);
    private static final String NO_VOTE = "this member cannot vote until its database is repaired";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** A transfer continues after this time; the next request only waits for it again. */
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);

    /** Any client that reaches the port can connect. */
    private static final int CALLS_MAX = 64;

    private final MemberParts parts;
    private final ServerSettings options;
    private final EventLog eventLog;
    private final MemberExtension extension;
    private final boolean timed;
    private final EventLoop loop;
    private final Supplier<CompletableFuture<InitialCluster>> initialMembers;
    private final Quarantine files;
    private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
    private @Nullable PeerClient client;
    private final Consumer<Throwable> failure;

    /** Guarded by itself. */
    private final Set<PeerCall> calls = new LinkedHashSet<>();

    private final Set<Long> sources = ConcurrentHashMap.newKeySet();
    private volatile CompletableFuture<Snapshot> received = new CompletableFuture<>();
    private @Nullable Closeable staged;
    private @Nullable Corruption corruption;
    private volatile StoredData stored = StoredData.NONE;

    /** The files when this object has last read or changed them. */
    private List<String> inventory;

    /** One of these has the peer port, from {@link #recover} on. */
    private volatile @Nullable PeerListener listener;

    private volatile @Nullable Voter voter;

    /**
     * Reads the WAL, if that may be intact.
     *
     * @param timed whether proposals must have their time
     * @param corruption {@code null} if the member has no data
     * @param initialMembers runs the discovery
     * @param failure called if the member finds more corruption while it votes
     * @throws StartException if that fails
     */
    public RecoveryHost(
            MemberParts parts,
            ServerSettings options,
            MemberExtension extension,
            boolean timed,
            EventLoop loop,
            @Nullable Corruption corruption,
            Supplier<CompletableFuture<InitialCluster>> initialMembers,
            Consumer<Throwable> failure) {
        this.parts = parts;
        this.options = options;
        this.eventLog = new EventFile(parts.environment().disk(), options.ownDirectory());
        this.extension = extension;
        this.timed = timed;
        this.loop = loop;
        this.corruption = corruption;
        this.initialMembers = initialMembers;
        this.failure = failure;
        this.files = new Quarantine(parts.environment(), options);
        try {
            this.inventory = files.inventory(true);
            if (corruption != null) {
                boolean readable = corruption.intact() || corruption.part() != Corruption.Part.LOG;
                this.stored = StoredData.read(parts, options, corruption, readable ? readLog() : LogDigest.NONE);
            }
        } catch (IOException e) {
            throw new StartException("cannot read " + options.dataDirectory() + ": " + FileFailure.text(e), e);
        }
    }

    /** Only a member whose WAL is intact may keep its id. */
    private LogDigest readLog() throws IOException {
        try {
            return hasLog() ? StoredData.digest(parts, options) : LogDigest.NONE;
        } catch (CorruptWalException e) {
            corruption = is(Corruption.Part.STORE) ? CorruptionClassifier.of(e).orElseThrow() : corruption;
            return LogDigest.NONE;
        }
    }

    private boolean is(Corruption.Part part) {
        return corruption != null && corruption.part() == part;
    }

    private boolean isIntact() {
        return corruption != null && corruption.intact();
    }

    private boolean hasLog() throws IOException {
        return parts.wals().exists(parts.environment().disk(), options.wal());
    }

    private WalSnapshot newestSnapshot() throws IOException {
        return parts.wals()
                .newestSnapshot(parts.environment().disk(), options.wal(), Long.MAX_VALUE)
                .orElse(WalSnapshot.START);
    }

    private WalRecovery openLog(WalSnapshot start) throws IOException {
        return parts.wals().open(parts.environment().disk(), options.wal(), start);
    }

    /**
     * Opens the peer port, and begins the recovery; completes on the loop.
     *
     * @throws StartException if the port cannot be opened
     */
    public CompletableFuture<RecoveryOutcome> recover() {
        var log = is(Corruption.Part.STORE) && memberId() != 0 ? logToVoteWith() : null;
        if (log == null) {
            var opened = parts.listen(options);
            listener = opened;
            var recovered = extension.recover(this);
            listen(opened);
            return recovered;
        }
        var voting = new Voter(parts, options, log, this::report, this::received, this::voterFailed);
        voter = voting;
        voting.start();
        return extension.recover(this);
    }

    /** Returns the open WAL; {@code null} if there is no other member to vote with, or the members are unknown. */
    private Voter.@Nullable Log logToVoteWith() {
        try {
            var disk = parts.environment().disk();
            var start = newestSnapshot();
            var members = start.index() == 0
                    ? Bytes.EMPTY
                    : parts.wals()
                            .readSnapshot(disk, options.wal(), start)
                            .map(Snapshot::data)
                            .orElse(Bytes.EMPTY);
            var membership = parts.memberships()
                    .inMemory(members, options.get(Setting.MAX_LEARNERS).intValue());
            if (start.index() != 0 && membership.members().isEmpty()) {
                throw new IOException("no snapshot file contains the membership at log index " + start.index());
            }
            var content = openLog(start);
            Voter.Log log = null;
            try {
                var memory = Bootstrap.log(
                        start,
                        content.entries(),
                        content.hardState(),
                        0,
                        membership,
                        parts.environment().memory());
                long changes = content.entries().stream()
                        .filter(entry -> entry.type() == EntryType.CONF_CHANGE)
                        .count();
                if (membership.members().size() + changes < 2) {
                    return null;
                }
                if (start.index() + content.entries().size()
                        < content.hardState().commit()) {
                    throw new IOException("the WAL ends before its commit index");
                }
                content.wal().sync();
                inventory = files.inventory(false);
                log = new Voter.Log(start, content, memory, membership);
                return log;
            } catch (UncheckedIOException e) {
                throw Objects.requireNonNull(e.getCause());
            } finally {
                if (log == null) {
                    // The repair needs the lock of the WAL.
                    content.wal().close();
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.atWarn().addKeyValue("error", e.getMessage()).log(NO_VOTE);
            return null;
        }
    }

    private void listen(PeerListener opened) {
        listener = opened;
        opened.serveRecovering(this);
        if (is(Corruption.Part.STORE) && memberId() != 0) {
            opened.receiveDatabases(options.transport(memberId(), clusterId()), message -> {
                if (sources.contains(message.from())) {
                    received(message.snapshot());
                }
            });
        }
    }

    private void received(Snapshot snapshot) {
        received.complete(snapshot);
    }

    /** A disk that is full or fails ends only the voting: the repair may still succeed. */
    private void voterFailed(Throwable cause) {
        if (!(cause instanceof IOException) || CorruptionClassifier.of(cause).isPresent()) {
            failure.accept(cause);
            return;
        }
        loop.execute(() -> {
            if (voter != null) {
                LOG.atWarn().addKeyValue("error", cause).log(NO_VOTE);
                try {
                    stopVoting();
                } catch (IOException e) {
                    failure.accept(e);
                }
            }
        });
    }

    private void stopVoting() throws IOException {
        if (voter != null) {
            closePort();
            listen(parts.listen(options));
            inventory = files.inventory(true);
        }
    }

    private void closePort() {
        var voting = voter;
        voter = null;
        if (voting != null) {
            try {
                voting.close();
            } catch (IOException e) {
                LOG.atWarn().setCause(e).log("failed to close the write-ahead log");
            }
        } else if (listener != null) {
            listener.close();
            listener = null;
        }
    }

    @Override
    public boolean hasChanged() throws IOException {
        // The volume may have been mounted before this object was created.
        return (corruption == null && hasLog())
                || (staged == null && new UnfinishedRestore(parts, options).exists())
                || !files.inventory(voter == null).equals(inventory);
    }

    @Override
    public long clusterId() {
        return stored.log().clusterId();
    }

    @Override
    public boolean hasWal() {
        return stored.hasWal();
    }

    @Override
    public LogDigest logDigest() {
        return stored.log();
    }

    @Override
    public DataSummary summary() {
        return stored.summary();
    }

    @Override
    public List<MemberInfo> storedMembers() {
        return stored.members();
    }

    @Override
    public void setFinding(@Nullable Corruption finding) throws IOException {
        var file = new FindingFile(parts.environment().disk(), options);
        change(() -> {
            if (finding == null) {
                file.delete();
            } else {
                file.replace(finding);
            }
            return file.path();
        });
    }

    @Override
    public long term() {
        var voting = voter;
        return voting == null ? 0 : Math.max(1, voting.term());
    }

    @Override
    public CompletionStage<RepairReport> report() {
        return extension.report();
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
        var voting = voter;
        if (voting != null) {
            return voting.calls();
        }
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
    public EventLog eventLog() {
        return eventLog;
    }

    @Override
    public PeerClient peers() {
        client = client == null ? parts.openClient(options) : client;
        return client;
    }

    @Override
    public Optional<Corruption> corruption() {
        return Optional.ofNullable(corruption);
    }

    @Override
    public long memberId() {
        return stored.log().memberId();
    }

    @Override
    public CompletionStage<InitialCluster> initialMembers() {
        return initialMembers.get();
    }

    @Override
    public CompletionStage<Void> proposePendingReplacement(MemberInfo through, long clusterId, long oldId) {
        return propose(through, clusterId, parts.memberships().pendingReplacement(oldId));
    }

    @Override
    public CompletionStage<Void> proposeLearner(
            MemberInfo through, long clusterId, MemberInfo learner, Replacement mark) {
        return propose(through, clusterId, parts.memberships().replacement(learner, mark));
    }

    private CompletionStage<Void> propose(MemberInfo through, long clusterId, ConfChange change) {
        return propose(through, clusterId, new Entry(0, 0, EntryType.CONF_CHANGE, RaftCodec.encode(change)));
    }

    @Override
    public CompletionStage<Void> proposeStart(MemberInfo through, long clusterId, long id) {
        var attributes = new ClusterMemberAttrSet(id, options.name(), options.get(Setting.ADVERTISE_CLIENT_URLS));
        long requestId = new RequestIds(id, parts.environment().clock()).next();
        // In a backup, an entry without a time could make the writes after it count as later than they were.
        long millis = timed ? parts.environment().clock().millis() : 0;
        var data = new Envelope(requestId, "", 0, attributes).encode(millis, Bytes.EMPTY);
        return propose(through, clusterId, Entry.normal(0, 0, data));
    }

    /**
     * The proposal is in the name of the member that takes it. With a removed id in it, the leader would notify that
     * member that it is removed itself.
     */
    private CompletionStage<Void> propose(MemberInfo through, long clusterId, Entry entry) {
        var proposal = new Message.Propose(through.id(), through.id(), List.of(entry));
        return peers().propose(through.peerUrls(), options.transport(through.id(), clusterId), proposal, TIMEOUT);
    }

    @Override
    public CompletionStage<Void> fetchStore(MemberInfo source) {
        try {
            parts.environment().disk().createDirectories(options.snapDirectory());
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        sources.add(source.id());
        var ticker = parts.environment().ticker();
        long begunNanos = ticker.nanos();
        var request = peers().requestDatabase(source.peerUrls(), memberId(), TRANSFER_TIMEOUT);
        return CompletableFuture.anyOf(received, request.toCompletableFuture()).handle((done, error) -> {
            // A request that has timed out says nothing about the transfer.
            if (hasReceivedStore() || (error != null && TRANSFER_TIMEOUT.toNanos() / 2 < ticker.nanos() - begunNanos)) {
                return null;
            }
            throw new CompletionException(
                    error == null
                            ? new IOException("the snapshot transfer failed; see the log output of both members")
                            : Futures.unwrap(error));
        });
    }

    @Override
    public StepProgress incomingSnapshot() {
        var port = listener;
        return port == null ? StepProgress.NONE : port.incomingSnapshot();
    }

    @Override
    public boolean hasReceivedStore() {
        return received.isDone();
    }

    @Override
    public Path installStore() throws IOException {
        var snapshot = received.join();
        received = new CompletableFuture<>();
        var file = options.snapDirectory().resolve(ReceivedDatabases.name(snapshot.index()));
        // A voter has checked the file when it arrived.
        if (voter == null) {
            ReceivedDatabases.check(parts.databases(), parts.environment().disk(), file, snapshot.index());
        }
        return change(() -> install(snapshot));
    }

    /**
     * Does what a follower does with the snapshot of a leader, but keeps the entries that follow it. After a crash, the
     * store is corrupt as before, or missing, or the start fills it from the received file.
     */
    private Path install(Snapshot snapshot) throws IOException {
        var start = newestSnapshot();
        var log = openLog(start);
        try (var wal = log.wal()) {
            var state = log.hardState();
            if (snapshot.index() < start.index()) {
                throw new IOException("the received snapshot is older than the last snapshot of this member");
            }
            var directory = files.moveStore(snapshot.index(), isIntact());
            wal.saveSnapshot(snapshot);
            long vote = state.term() < snapshot.term() ? 0 : state.vote();
            wal.append(
                    List.of(),
                    new HardState(
                            Math.max(state.term(), snapshot.term()), vote, Math.max(state.commit(), snapshot.index())));
            wal.sync();
            return directory;
        }
    }

    @Override
    public Path quarantine(Corruption.Part part, boolean doubtful) throws IOException {
        var directory = change(() ->
                part == Corruption.Part.STORE ? files.moveStore(0, doubtful || isIntact()) : files.moveAll(doubtful));
        if (part != Corruption.Part.STORE) {
            corruption = null;
            stored = StoredData.NONE;
        }
        return directory;
    }

    /** Changes the files, unless something else has changed them. After a failure, {@link #hasChanged} may hold. */
    private Path change(LockedStep<Path> change) throws IOException {
        requireUnchanged();
        stopVoting();
        var directory = files.locked(change);
        inventory = files.inventory(true);
        return directory;
    }

    private void requireUnchanged() throws IOException {
        if (hasChanged()) {
            throw new IOException(options.dataDirectory() + " has changed");
        }
    }

    @Override
    public OfflineTools restoreTools(InitialCluster members) {
        return new Offline(parts, members);
    }

    @Override
    public void stage(LockedStep<? extends Closeable> restore) throws IOException {
        discardStaged();
        staged = files.locked(restore);
    }

    @Override
    public Optional<Closeable> staged() {
        return Optional.ofNullable(staged);
    }

    @Override
    public <T> T installStaged(LockedStep<T> install) throws IOException {
        requireUnchanged();
        files.locked(this::quarantineEmptyStore);
        try {
            return files.locked(install);
        } catch (IOException e) {
            new UnfinishedRestore(parts, options).discard();
            throw e;
        } finally {
            discardStaged();
        }
    }

    private void discardStaged() throws IOException {
        var old = staged;
        staged = null;
        if (old != null) {
            old.close();
        }
    }

    /** The start that found no data has created an empty store, and deleted it again. A crash may bring that back. */
    private boolean quarantineEmptyStore() throws IOException {
        var disk = parts.environment().disk();
        disk.syncDirectory(options.ownDirectory());
        boolean found = !hasLog()
                && new EngineRecord(disk, options.ownDirectory()).engineOfData().isPresent();
        if (found) {
            files.moveAll(false);
        }
        return found;
    }

    @Override
    public CompletionStage<Void> cancelled() {
        return cancelled.minimalCompletionStage();
    }

    /** Ends long work on the loop, so that the loop can be closed. Any thread. */
    public void cancel() {
        cancelled.complete(null);
    }

    @Override
    public void close() {
        closePort();
        if (client != null) {
            client.close();
        }
        try {
            discardStaged();
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("failed to delete a restored database that is not needed");
        }
    }
}
