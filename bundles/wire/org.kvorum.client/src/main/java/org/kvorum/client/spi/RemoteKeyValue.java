// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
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
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Messages;
import org.kvorum.command.Command;
import org.kvorum.command.CompactionRequest;

/** The service {@code etcdserverpb.KV}. */
final class RemoteKeyValue implements KvClient, ClientRuntime.Source {
    private static final int NESTING_MAX = 128;
    private static final Duration HEDGING_DELAY = Duration.ofMillis(500);

    private final UnaryInvoker calls;
    private final ClientRuntime runtime;
    private final boolean forLocks;

    /**
     * Creates the service.
     *
     * @param forLocks whether it serves the client's locks instead of the application. Then its futures complete on the
     *     client's own threads, and requests without a put are hedged: a lock deletes only a key that it has created
     */
    RemoteKeyValue(UnaryInvoker calls, ClientRuntime runtime, boolean forLocks) {
        this.runtime = runtime;
        this.calls = calls;
        this.forLocks = forLocks;
    }

    @Override
    public ClientRuntime runtime() {
        return runtime;
    }

    @Override
    public CompletableFuture<GetResult> get(Get request) {
        var options = request.serializable() ? calls.options().with(Map.of()) : options(request);
        // A proxy with leasing serves single keys from its cache, with an old revision.
        boolean linearizable = !request.serializable() && !request.keys().isSingle();
        return deliver(calls.call(
                ApiMethod.RANGE,
                RequestConverter.range(request).encode(),
                options,
                linearizable,
                decoder(RemoteKeyValue::range)));
    }

    @Override
    public CompletableFuture<PutResult> put(Put request) {
        return write(ApiMethod.PUT, RequestConverter.put(request), options(request), RemoteKeyValue::put);
    }

    @Override
    public CompletableFuture<DeleteResult> delete(Delete request) {
        return write(
                ApiMethod.DELETE_RANGE, RequestConverter.delete(request), options(request), RemoteKeyValue::delete);
    }

    @Override
    public CompletableFuture<TxnResult> txn(Txn request) {
        var command = RequestConverter.txn(request);
        BiFunction<Bytes, Long, TxnResult> decoder = (response, revision) -> {
            var result = txn(response, revision, 0);
            if (!matches(request, result)) {
                throw new KvorumException(StatusCode.INTERNAL, "the results do not match the transaction");
            }
            return result;
        };
        return contains(request, Put.class) || contains(request, Delete.class)
                ? write(ApiMethod.TXN, command, options(request), decoder)
                : deliver(calls.call(
                        ApiMethod.TXN, command.encode(), options(request).idempotent(true), false, decoder(decoder)));
    }

    @Override
    public CompletableFuture<Long> compact(long revision, boolean physical) {
        return deliver(calls.call(
                ApiMethod.COMPACT,
                new CompactionRequest(revision, physical).encode(),
                calls.options(),
                false,
                Messages::revision));
    }

    private CallOptions options(Op op) {
        return forLocks && !contains(op, Put.class) ? calls.options().hedged(HEDGING_DELAY) : calls.options();
    }

    private static boolean contains(Op op, Class<? extends Op> kind) {
        return kind.isInstance(op)
                || (op instanceof Txn txn
                        && Stream.concat(txn.success().stream(), txn.failure().stream())
                                .anyMatch(each -> contains(each, kind)));
    }

    private <T extends OpResult> CompletableFuture<T> write(
            ApiMethod method, Command request, CallOptions options, BiFunction<Bytes, Long, T> decoder) {
        return deliver(calls.write(
                method,
                request.encode(),
                options,
                decoder(decoder),
                result -> changedKeys(result) ? result.revision() : 0));
    }

    private static boolean changedKeys(OpResult result) {
        return switch (result) {
            case GetResult _ -> false;
            case PutResult _ -> true;
            case DeleteResult delete -> delete.deleted() > 0;
            case TxnResult txn -> txn.results().stream().anyMatch(RemoteKeyValue::changedKeys);
        };
    }

    private <T> CompletableFuture<T> deliver(CompletableFuture<T> call) {
        return forLocks ? call : calls.forApplication(call);
    }

    private static <T> Function<Bytes, T> decoder(BiFunction<Bytes, Long, T> withRevision) {
        return response -> withRevision.apply(response, Messages.revision(response));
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

    /** Returns whether each operation has a result of its kind. Callers rely on that. */
    private static boolean matches(Op op, OpResult result) {
        if (op instanceof Txn txn && result instanceof TxnResult done) {
            var branch = done.succeeded() ? txn.success() : txn.failure();
            return branch.size() == done.results().size()
                    && IntStream.range(0, branch.size())
                            .allMatch(i -> matches(branch.get(i), done.results().get(i)));
        }
        return (op instanceof Get && result instanceof GetResult)
                || (op instanceof Put && result instanceof PutResult)
                || (op instanceof Delete && result instanceof DeleteResult);
    }

    private static TxnResult txn(Bytes response, long revision, int depth) {
        if (depth > NESTING_MAX) {
            throw new KvorumException(StatusCode.INTERNAL, "the results of a transaction are nested too deeply");
        }
        var results = WireReader.findAll(3, response).stream().map(op -> result(op, revision, depth));
        return new TxnResult(revision, WireReader.findNumber(2, response) != 0, results.toList());
    }

    /** Decodes a {@code ResponseOp}. A nested transaction has no revision of its own. */
    private static OpResult result(Bytes op, long txnRevision, int depth) {
        var in = new WireReader(op);
        int field = in.next() ? in.field() : 0;
        var response = WireReader.findMessageOrEmpty(field, op);
        long own = Messages.revision(response);
        long revision = own == 0 ? txnRevision : own;
        return switch (field) {
            case 1 -> range(response, revision);
            case 2 -> put(response, revision);
            case 3 -> delete(response, revision);
            case 4 -> txn(response, revision, depth + 1);
            default -> throw new KvorumException(StatusCode.INTERNAL, "a transaction has a result of an unknown kind");
        };
    }

    private static List<KvEntry> entries(int field, Bytes response) {
        return WireReader.findAll(field, response).stream().map(Messages::entry).toList();
    }
}
