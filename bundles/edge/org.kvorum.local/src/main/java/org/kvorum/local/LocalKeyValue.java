// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.Delete;
import org.kvorum.api.client.DeleteResult;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.GetResult;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.PutResult;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.TxnResult;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.AppliedWrites;
import org.kvorum.client.rpc.Errors;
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
        return refusal != null ? ClientExceptions.refused(refusal) : write(request, Results::put);
    }

    @Override
    public CompletableFuture<DeleteResult> delete(Delete delete) {
        var request = RequestConverter.delete(delete);
        var refusal = RequestChecks.deleteRange(request);
        return refusal != null ? ClientExceptions.refused(refusal) : write(request, Results::delete);
    }

    @Override
    public CompletableFuture<TxnResult> txn(Txn txn) {
        var request = RequestConverter.txn(txn);
        var refusal = checks.txn(request);
        if (refusal != null) {
            return ClientExceptions.refused(refusal);
        }
        return ClientExceptions.convert(member.keys().txn(request, caller.get()))
                .thenApply(result -> request.isReadOnly() || result instanceof WriteResult.Refused
                        ? Results.txn(limited(result))
                        : applied(result, Results::txn));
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

    private <T> CompletableFuture<T> write(Command command, Function<WriteResult, T> converter) {
        return propose(command).thenApply(result -> applied(Results.written(result), converter));
    }

    /** Loads the result of a write, which can fail although the write has succeeded. */
    private <T> T applied(WriteResult result, Function<WriteResult, T> converter) {
        try {
            return converter.apply(limited(result));
        } catch (RuntimeException e) {
            var cause = e instanceof KvorumException ? Errors.status(e) : RpcException.of(e);
            throw Errors.of(AppliedWrites.responseFailed(cause));
        }
    }

    private <T> T limited(T result) {
        return Results.limited(result, member.keys().wholeResponseBytes());
    }

    private CompletableFuture<ApplyResult> propose(Command command) {
        return ClientExceptions.convert(member.propose(command, caller.get()));
    }
}
