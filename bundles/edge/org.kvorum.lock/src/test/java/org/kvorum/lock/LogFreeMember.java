// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lock;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.kv.KeyIndex;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.kv.KvOptions;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.lease.LessorOptions;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.BackupRange;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberCluster;
import org.kvorum.api.member.MemberDiagnostics;
import org.kvorum.api.member.MemberFault;
import org.kvorum.api.member.MemberKeys;
import org.kvorum.api.member.MemberLeases;
import org.kvorum.api.member.MemberMaintenance;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.MemberUsers;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.api.storage.BackendOptions;
import org.kvorum.api.watch.WatchOptions;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.Command;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.TxnRequest;
import org.kvorum.env.sim.InlineEventLoop;
import org.kvorum.lease.HeapLessorFactory;
import org.kvorum.mvcc.MvccStoreFactory;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.storage.BufferedBackendFactory;
import org.kvorum.storage.memory.MemoryEngine;
import org.kvorum.watch.LoopWatchHubFactory;

/** A member with real parts but without a log. Proposals are applied at once. */
final class LogFreeMember implements KvorumMember, MemberKeys {
    private final KvStore store;
    private final Lessor lessor;
    private final SpareHub hub;
    private @Nullable CompletableFuture<Void> gate;

    LogFreeMember(FixedEnvironment environment) {
        var engine = new MemoryEngine().open(new StoreOptions(Path.of("nowhere"), 1 << 20, false));
        var backend = new BufferedBackendFactory().open(engine, false, BackendOptions.DEFAULT, new InlineEventLoop());
        lessor = new HeapLessorFactory()
                .open(backend, new LessorOptions(2, false), environment.ticker(), environment.random());
        lessor.promote(Duration.ZERO);
        store = new MvccStoreFactory().open(backend, lessor, KvOptions.DEFAULT, new InlineEventLoop());
        hub = new SpareHub(() -> new LoopWatchHubFactory()
                .open(
                        store,
                        new WatchOptions(Duration.ofMinutes(10), 1 << 20, (caller, keys) -> ""),
                        environment,
                        new InlineEventLoop()));
    }

    /** Delays the responses to reads and writes until the future completes. They still run at once. */
    void holdAnswers(CompletableFuture<Void> until) {
        gate = until;
    }

    private <T> CompletableFuture<T> respond(T value) {
        return gate == null ? CompletableFuture.completedFuture(value) : gate.thenApply(open -> value);
    }

    void put(String key, String value) {
        store.put(new PutRequest(Bytes.utf8(key), Bytes.utf8(value), 0, false, false, false));
        store.publish();
    }

    void compact() {
        store.compact(store.revision());
        store.publish();
    }

    void delete(String key) {
        store.deleteRange(new DeleteRangeRequest(Bytes.utf8(key), Bytes.EMPTY, false), false);
        store.publish();
    }

    @Override
    public CompletableFuture<ApplyResult> propose(Command command, Caller caller) {
        ApplyResult result;
        switch (command) {
            case LeaseGrantRequest grant -> {
                var granted = lessor.grant(grant.id(), grant.ttlSeconds());
                if (granted instanceof Lessor.Grant.Refused refused) {
                    return CompletableFuture.failedFuture(new RequestException(refused.error()));
                }
                result = new ApplyResult.LeaseGranted(grant.id(), grant.ttlSeconds(), store.revision());
            }
            case LeaseRevokeRequest revoke -> {
                var keys = lessor.revoke(revoke.id());
                store.deleteKeys(keys == null ? List.of() : keys);
                store.publish();
                result = new ApplyResult.LeaseRevoked(store.revision());
            }
            case DeleteRangeRequest delete -> {
                var deleted = store.deleteRange(delete, true);
                store.publish();
                result = new ApplyResult.Kv(deleted, store.revision());
            }
            default -> throw new UnsupportedOperationException(command.toString());
        }
        return respond(result);
    }

    @Override
    public CompletableFuture<Void> readPairs(RangeRequest request, Caller caller, Runnable job) {
        return CompletableFuture.runAsync(job, Runnable::run);
    }

    @Override
    public CompletableFuture<RangeResult> range(RangeRequest request, Caller caller) {
        return respond(store.range(request));
    }

    @Override
    public CompletableFuture<WriteResult> txn(TxnRequest request, Caller caller) {

        var result = store.txn(request, true);
        store.publish();
        if (result instanceof WriteResult.Refused refused) {
            return CompletableFuture.failedFuture(new RequestException(refused.error()));
        }
        return respond(result);
    }

    @Override
    public long memberId() {
        return 0xab;
    }

    @Override
    public long clusterId() {
        return 0xcd;
    }

    @Override
    public long term() {
        return 5;
    }

    @Override
    public long leader() {
        return memberId();
    }

    KvStore store() {
        return store;
    }

    @Override
    public <T> CompletableFuture<T> browse(AdmissionRequest request, Caller caller, Function<KeyIndex, T> job) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long revision() {
        return store.revision();
    }

    @Override
    public long compactRevision() {
        return store.compactRevision();
    }

    @Override
    public int txnOpsMax() {
        return 128;
    }

    @Override
    public <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> request) {
        return request.get();
    }

    @Override
    public long wholeResponseBytes() {
        return Integer.MAX_VALUE;
    }

    @Override
    public long count() {
        return store.keys();
    }

    @Override
    public int hash() {
        return store.hash();
    }

    @Override
    public KvHash hashKv(long revision) {
        return store.hashKv(revision);
    }

    @Override
    public SpareHub watches() {
        return hub;
    }

    @Override
    public MemberKeys keys() {
        return this;
    }

    @Override
    public CompletableFuture<RangeResult.Rows> rangeBackup(BackupRange request, Caller caller) {
        return RequestException.failed(ErrorCode.NO_BACKUP);
    }

    @Override
    public CompletableFuture<RevisionTimes> revisionTimes(Caller caller) {
        return CompletableFuture.completedFuture(RevisionTimes.NONE);
    }

    @Override
    public <T> CompletableFuture<T> admit(
            AdmissionRequest request, Caller caller, Supplier<CompletableFuture<T>> action) {
        return CompletableFuture.completedFuture(caller).thenCompose(admitted -> action.get());
    }

    Lessor lessor() {
        return lessor;
    }

    @Override
    public CompletableFuture<Void> election() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> joined() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<MemberFault> fault() {
        throw new UnsupportedOperationException();
    }

    @Override
    public MemberStatus status() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> linearizableRead() {
        throw new UnsupportedOperationException();
    }

    @Override
    public <T> CompletableFuture<T> offload(Callable<T> job) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MemberLeases leases() {
        throw new UnsupportedOperationException();
    }

    @Override
    public MemberCluster cluster() {
        throw new UnsupportedOperationException();
    }

    @Override
    public MemberMaintenance maintenance() {
        throw new UnsupportedOperationException();
    }

    @Override
    public MemberUsers users() {
        throw new UnsupportedOperationException();
    }

    @Override
    public MemberDiagnostics diagnostics() {
        throw new UnsupportedOperationException();
    }
}
