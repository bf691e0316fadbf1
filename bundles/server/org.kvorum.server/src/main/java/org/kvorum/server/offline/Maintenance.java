// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.StartException;
import org.kvorum.api.offline.OfflineMaintenance;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.wal.WalRecovery;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.concurrent.Futures;
import org.kvorum.raft.Entry;
import org.kvorum.server.settings.ReleaseVersion;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.start.StoppedMember;
import org.kvorum.server.state.EngineStores;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageException;
import org.slf4j.LoggerFactory;

/** Inspects and maintains the data of members that do not run, with the parts of a running one. */
public record Maintenance(MemberParts parts) implements OfflineMaintenance {
    private static final int COPY_BYTES = 1 << 20;

    private interface Work<T> {
        T on(LogReplay state) throws IOException;
    }

    @Override
    public Summary summarize(Path database) throws IOException {
        requireUnused(database);
        var disk = parts.environment().disk();
        var summarizer = new Summarizer();
        try {
            return summarizer.finish(parts.databases().scan(disk, database, summarizer));
        } catch (StorageException | WireFormatException e) {
            throw new IOException(database + ": " + e.getMessage(), e);
        }
    }

    @Override
    public Summary summarize(MemberSettings member) throws IOException {
        return read(member, true, state -> {
            var summarizer = new Summarizer();
            try (var view = state.backend().view();
                    var snapshot = parts.databases().snapshot(view, Bucket.all())) {
                for (var bucket : Bucket.all()) {
                    summarizer.begin(bucket);
                    try (var cursor = view.scan(bucket, Bytes.EMPTY, Bytes.EMPTY)) {
                        while (cursor.next()) {
                            summarizer.accept(
                                    bucket,
                                    cursor.key().unsafeView(),
                                    cursor.value().unsafeView());
                        }
                    }
                }
                return summarizer.finish(snapshot.sizeBytes());
            }
        });
    }

    @Override
    public KvHash hashKv(Path database, long revision) throws IOException {
        requireUnused(database);
        try (var state = new Offline(parts).open(database)) {
            return state.store().hashKv(revision);
        } catch (StorageException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public KvHash hashKv(MemberSettings member, long revision) throws IOException {
        return read(member, true, state -> state.store().hashKv(revision));
    }

    /** Rejects a file in the place where a member keeps its database, while that member runs. */
    private void requireUnused(Path database) throws IOException {
        var file = database.toAbsolutePath().normalize();
        var place = EngineStores.databaseOfEtcd(MemberSettings.ownDirectory(Path.of("")));
        if (file.endsWith(place)) {
            var directory = file.resolve("../".repeat(place.getNameCount())).normalize();
            StoppedMember.requireUnused(
                    parts.environment(), MemberSettings.DEFAULTS.with(Setting.DATA_DIR, directory.toString()));
        }
    }

    @Override
    public void export(MemberSettings member, Path database) throws IOException {
        try (var stopped = StoppedMember.forReading(parts, member)) {
            stopped.log();
            try (var backend = LogReplay.openBackend(parts, stopped.openStore(), new InlineLoop())) {
                backend.holdCommits();
                export(parts, backend, database);
            }
            applyWholeLog(parts, stopped, database, LogReplay.freeHeapBytes(parts), UnaryOperator.identity());
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        } catch (StartException | StorageException | WireFormatException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Applies a member's log to a copy of its store. That includes the entries after the commit index: a follower
     * learns of a commit only after the client does, so they may be acknowledged.
     *
     * @param asApplied replaces each entry
     */
    static void applyWholeLog(
            MemberParts parts, StoppedMember member, Path copy, long heapBytesMax, UnaryOperator<Entry> asApplied)
            throws IOException {
        try (var state = new LogReplay(
                parts, Offline.openStore(parts, copy, Hints.NONE), copy.toString(), () -> {}, () -> heapBytesMax)) {
            member.requireContinued(state.backend());
            for (var entry : member.log().entries()) {
                if (state.index() < entry.index()) {
                    state.apply(asApplied.apply(entry));
                }
            }
        }
    }

    /** Writes a backend to a new database file. */
    static void export(MemberParts parts, Backend backend, Path database) throws IOException {
        try (var view = backend.view();
                var snapshot = parts.databases().snapshot(view, Bucket.all());
                var file = parts.environment().disk().openForWriting(database)) {
            var buffer = ByteBuffer.allocate(COPY_BYTES);
            long position = 0;
            for (int count = snapshot.read(buffer); 0 <= count; count = snapshot.read(buffer.clear())) {
                file.write(buffer.flip(), position);
                position += count;
            }
        }
    }

    /**
     * Works on the state of a member. An engine that is not durable has only a snapshot, so the log is added to that.
     */
    private <T> T read(MemberSettings member, boolean needsLog, Work<T> work) throws IOException {
        try (var stopped = StoppedMember.forReading(parts, member)) {
            if (needsLog || !stopped.files().engine().durable()) {
                stopped.log();
            }
            try (var state = new LogReplay(
                    parts, stopped.openStore(), member.dataDirectory().toString(), () -> {})) {
                if (!stopped.files().engine().durable()) {
                    stopped.requireContinued(state.backend());
                    applyCommitted(stopped.log(), state);
                    return work.on(state);
                }
                state.backend().holdCommits();
                if (needsLog && state.index() < stopped.log().hardState().commit()) {
                    LoggerFactory.getLogger(Maintenance.class)
                            .atWarn()
                            .addKeyValue("consistent-index", state.index())
                            .addKeyValue(
                                    "commit-index", stopped.log().hardState().commit())
                            .log(
                                    "the last log entries are only in the WAL; to include them, start and stop the member first");
                }
                return work.on(state);
            }
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        } catch (StartException | StorageException | WireFormatException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The applied state of a member. */
    public record Stored(long index, long revision, long keys, List<MemberInfo> members) {}

    /** Reads the state of a member without changing it. A durable engine needs no WAL for that. */
    public Stored stored(MemberSettings member) throws IOException {
        Work<Stored> work = state -> new Stored(
                state.index(),
                state.revision(),
                state.store().keys(),
                parts.memberships().open(state.backend(), Integer.MAX_VALUE).members());
        return read(member, false, work);
    }

    private static void applyCommitted(WalRecovery log, LogReplay state) throws IOException {
        for (var entry : log.entries()) {
            if (state.index() < entry.index()
                    && entry.index() <= log.hardState().commit()) {
                state.apply(entry);
            }
        }
    }

    private interface Change<T> {
        T on(Backend backend, InlineLoop commits, WalRecovery log) throws IOException;
    }

    /** Changes the store of a member, if its engine is durable. The lock on the log keeps an etcd from starting. */
    private <T> Optional<T> change(MemberSettings member, boolean anyVersion, Change<T> change) throws IOException {
        try (var stopped = new StoppedMember(parts, member)) {
            var log = stopped.log();
            if (!stopped.files().engine().durable()) {
                return Optional.empty();
            }
            var commits = new InlineLoop();
            var store = anyVersion ? stopped.openStoreOfAnyVersion() : stopped.openStore();
            try (var backend = LogReplay.openBackend(parts, store, commits)) {
                return Optional.of(change.on(backend, commits, log));
            }
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        } catch (StartException | StorageException | WireFormatException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void defragment(MemberSettings member, Consumer<StoreSize> sizes) throws IOException {
        var after = change(
                member,
                /* anyVersion= */ false,
                (backend, commits, log) -> {
                    sizes.accept(new StoreSize(backend.sizeBytes(), backend.sizeInUseBytes()));
                    var done = backend.defragment().handle((_, failure) -> Optional.ofNullable(failure));
                    commits.drain();
                    var failure = done.join().map(Futures::unwrap);
                    if (failure.isPresent()) {
                        throw new IOException(failure.get().getMessage(), failure.get());
                    }
                    return new StoreSize(backend.sizeBytes(), backend.sizeInUseBytes());
                });
        after.ifPresent(sizes);
    }

    @Override
    public Migration migrate(MemberSettings member, int major, int minor, boolean force) throws IOException {
        var target = new ReleaseVersion(major, minor);
        var none = new Migration(List.of(), "");
        var done = change(
                member,
                /* anyVersion= */ true,
                (backend, commits, log) -> {
                    var current = StorageVersions.detect(
                            backend.get(Bucket.META, StorageVersions.KEY), backend.consistentTerm());
                    if (current.equals(target)) {
                        return none;
                    }
                    var refusal = StorageVersions.refusal(current, target, log.entries());
                    if (refusal.isPresent() && !force) {
                        throw new IOException(refusal.get());
                    }
                    if (target.equals(StorageVersions.UNRECORDED)) {
                        backend.delete(Bucket.META, StorageVersions.KEY);
                    } else {
                        backend.put(Bucket.META, StorageVersions.KEY, Bytes.utf8(target.toString()));
                    }
                    backend.applied(backend.consistentIndex(), backend.consistentTerm());
                    return refusal.isPresent()
                            ? new Migration(List.of(), refusal.get())
                            : new Migration(StorageVersions.steps(current, target), "");
                });
        return done.orElse(none);
    }

    @Override
    public List<Finding> check(MemberSettings member) throws IOException {
        try (var stopped = StoppedMember.forReading(parts, member)) {
            return new FileCheck(parts, stopped).run();
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }

    @Override
    public void requireRestorable(MemberSettings member) throws IOException {
        var _ = new NewMember(parts, member);
    }
}
