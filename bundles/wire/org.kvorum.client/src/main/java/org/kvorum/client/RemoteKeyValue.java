// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.kvorum.api.client.Delete;
import org.kvorum.api.client.DeleteResult;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.GetResult;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Op;
import org.kvorum.api.client.OpResult;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.PutResult;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.TxnResult;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireReader;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Messages;
import org.kvorum.client.spi.RequestConverter;
import org.kvorum.command.Command;
import org.kvorum.command.CompactionRequest;

/** The service {@code etcdserverpb.KV}. */
final class RemoteKeyValue implements KvClient {
    private final UnaryInvoker calls;

    RemoteKeyValue(UnaryInvoker calls) {
        this.calls = calls;
    }

    @Override
    public CompletableFuture<GetResult> get(Get request) {
        var options = request.serializable() ? calls.options().with(Map.of()) : calls.options();
        return call(ApiMethod.RANGE, RequestConverter.range(request), options, RemoteKeyValue::range);
    }

    @Override
    public CompletableFuture<PutResult> put(Put request) {
        return call(ApiMethod.PUT, RequestConverter.put(request), calls.options(), RemoteKeyValue::put);
    }

    @Override
    public CompletableFuture<DeleteResult> delete(Delete request) {
        return call(ApiMethod.DELETE_RANGE, RequestConverter.delete(request), calls.options(), RemoteKeyValue::delete);
    }

    @Override
    public CompletableFuture<TxnResult> txn(Txn request) {
        return call(
                ApiMethod.TXN,
                RequestConverter.txn(request),
                calls.options().idempotent(onlyReads(request)),
                RemoteKeyValue::txn);
    }

    @Override
    public CompletableFuture<Long> compact(long revision, boolean physical) {
        return call(
                ApiMethod.COMPACT,
                new CompactionRequest(revision, physical),
                calls.options(),
                (response, current) -> current);
    }

    private static boolean onlyReads(Op op) {
        return op instanceof Get
                || (op instanceof Txn txn
                        && Stream.concat(txn.success().stream(), txn.failure().stream())
                                .allMatch(RemoteKeyValue::onlyReads));
    }

    private <T> CompletableFuture<T> call(
            ApiMethod method, Command request, CallOptions options, BiFunction<Bytes, Long, T> decoder) {
        return calls.call(
                method, request.encode(), options, response -> decoder.apply(response, Messages.revision(response)));
    }

    private static GetResult range(Bytes response, long revision) {
        return new GetResult(
                revision,
                entries(2, response),
                WireReader.findNumber(3, response) != 0,
                WireReader.findNumber(4, response));
    }

    private static PutResult put(Bytes response, long revision) {
        return new PutResult(revision, Messages.optionalEntry(WireReader.findMessage(2, response)));
    }

    private static DeleteResult delete(Bytes response, long revision) {
        return new DeleteResult(revision, WireReader.findNumber(2, response), entries(3, response));
    }

    private static TxnResult txn(Bytes response, long revision) {
        var results = Messages.repeated(3, response).stream().map(op -> result(op, revision));
        return new TxnResult(revision, WireReader.findNumber(2, response) != 0, results.toList());
    }

    /** Decodes a {@code ResponseOp}. A nested transaction has no revision of its own. */
    private static OpResult result(Bytes op, long txnRevision) {
        var in = new WireReader(op);
        int field = in.next() ? in.field() : 0;
        var response = WireReader.findMessageOrEmpty(field, op);
        long own = Messages.revision(response);
        long revision = own == 0 ? txnRevision : own;
        return switch (field) {
            case 1 -> range(response, revision);
            case 2 -> put(response, revision);
            case 3 -> delete(response, revision);
            case 4 -> txn(response, revision);
            default -> throw new KvorumException(StatusCode.INTERNAL, "a transaction has a result of an unknown kind");
        };
    }

    private static List<KvEntry> entries(int field, Bytes response) {
        return Messages.repeated(field, response).stream().map(Messages::entry).toList();
    }
}
