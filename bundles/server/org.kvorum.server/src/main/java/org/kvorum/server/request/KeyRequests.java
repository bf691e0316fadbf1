// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.kv.KeyIndex;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.BackupRange;
import org.kvorum.api.member.MemberKeys;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestText;
import org.kvorum.command.TxnRequest;
import org.kvorum.server.apply.Transactions;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.settings.Setting;

/** The requests for keys. */
public record KeyRequests(
        Dispatcher dispatcher,
        Reads reads,
        HistoricalReads past,
        KvStore store,
        WatchHub watches,
        MemberRuntime runtime)
        implements MemberKeys {
    @Override
    public CompletableFuture<RangeResult> range(RangeRequest request, Caller caller) {
        return dispatcher
                .admission()
                .run(
                        AdmissionRequest.of(request),
                        caller,
                        !request.serializable(),
                        permitted -> reads.range(request, permitted));
    }

    @Override
    public CompletableFuture<Void> readPairs(RangeRequest request, Caller caller, Runnable job) {
        return reads.readPairs(request, caller, job);
    }

    @Override
    public CompletableFuture<WriteResult> txn(TxnRequest request, Caller caller) {
        return request.isReadOnly()
                ? dispatcher
                        .admission()
                        .run(
                                AdmissionRequest.of(request),
                                caller,
                                !Transactions.isSerializable(request),
                                permitted -> reads.txn(request, permitted))
                : dispatcher.propose(request, caller).thenApply(result -> ((ApplyResult.Kv) result).result());
    }

    @Override
    public CompletableFuture<RangeResult.Rows> rangeBackup(BackupRange request, Caller caller) {
        var page = HistoricalReads.pageOf(request);
        var asked = new AdmissionRequest(ApiMethod.RANGE_BACKUP, page.touches(), () -> RequestText.of(page));
        return dispatcher.admission().run(asked, caller, true, permitted -> past.range(request, page, permitted));
    }

    @Override
    public CompletableFuture<RevisionTimes> revisionTimes(Caller caller) {
        return dispatcher.admit(ApiMethod.REVISION_TIMES, "", caller, past::times);
    }

    @Override
    public <T> CompletableFuture<T> browse(AdmissionRequest request, Caller caller, Function<KeyIndex, T> job) {
        return dispatcher.admit(
                request,
                caller,
                () -> runtime.offload(() -> {
                    var result = job.apply(new AdmittedKeys(store, request.touches()));
                    // The job may have read a later state than the admission.
                    Reads.require(reads.permissions().check(request.touches(), caller.lasting()));
                    return result;
                }));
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
        return (int) Math.min(runtime.options().get(Setting.MAX_TXN_OPS), Integer.MAX_VALUE);
    }

    @Override
    public <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> request) {
        return dispatcher.unlessStopped(() -> runtime.lifecycle()
                .track(CompletableFuture.completedFuture(request)
                        .thenComposeAsync(Supplier::get, runtime.loops().smallReads())));
    }

    @Override
    public long wholeResponseBytes() {
        return runtime.environment().memory().wholeResponseBytes();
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
}
