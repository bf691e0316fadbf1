// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.Delete;
import org.kvorum.api.client.DeleteResult;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.GetResult;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.PutResult;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.TxnResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.client.spi.RequestConverter;
import org.kvorum.command.Command;
import org.kvorum.command.CompactionRequest;
import org.kvorum.support.RequestChecks;

/** Passes requests to a member in the same process. Thread-safe, but only for the member's own threads. */
public final class LocalKeyValue implements KvClient {

    private final KvorumMember member;
    private final Supplier<Caller> caller;
    private final RequestChecks checks;

    /**
     * Creates the service.
     *
     * @param caller returns the client that makes a request; called for each one, because a token may expire
     */
    public LocalKeyValue(KvorumMember member, Supplier<Caller> caller) {
        this.caller = caller;
        this.member = member;
        this.checks = new RequestChecks(member.keys().txnOpsMax());
    }

    @Override
    public CompletableFuture<GetResult> get(Get get) {
        var request = RequestConverter.range(get);
        var refusal = RequestChecks.range(request);
        if (refusal != null) {
            return ClientExceptions.refused(refusal);
        }
        return ClientExceptions.convert(member.keys()
                .range(request, caller.get())
                .thenApply(this::limited)
                .thenApply(Results::get));
    }

    @Override
    public CompletableFuture<PutResult> put(Put put) {
        var request = RequestConverter.put(put);
        var refusal = RequestChecks.put(request);
        return refusal != null
                ? ClientExceptions.refused(refusal)
                : write(request).thenApply(Results::put);
    }

    @Override
    public CompletableFuture<DeleteResult> delete(Delete delete) {
        var request = RequestConverter.delete(delete);
        var refusal = RequestChecks.deleteRange(request);
        return refusal != null
                ? ClientExceptions.refused(refusal)
                : write(request).thenApply(Results::delete);
    }

    @Override
    public CompletableFuture<TxnResult> txn(Txn txn) {
        var request = RequestConverter.txn(txn);
        var refusal = checks.txn(request);
        if (refusal != null) {
            return ClientExceptions.refused(refusal);
        }
        return ClientExceptions.convert(member.keys()
                .txn(request, caller.get())
                .thenApply(this::limited)
                .thenApply(Results::txn));
    }

    @Override
    public CompletableFuture<Long> compact(long revision, boolean physical) {
        return propose(new CompactionRequest(revision, physical)).thenCompose(result -> {
            var accepted = (ApplyResult.Compacted) result;
            return physical
                    ? accepted.removed().thenApply(done -> accepted.revision())
                    : CompletableFuture.completedFuture(accepted.revision());
        });
    }

    private CompletableFuture<WriteResult> write(Command command) {
        return propose(command).thenApply(Results::written).thenApply(this::limited);
    }

    private <T> T limited(T result) {
        return Results.limited(result, member.keys().wholeResponseBytes());
    }

    private CompletableFuture<ApplyResult> propose(Command command) {
        return ClientExceptions.convert(member.propose(command, caller.get()));
    }
}
