// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberKeys;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.CompactionRequest;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.TxnRequest;
import org.kvorum.support.RequestChecks;

/** {@code etcdserverpb.KV}. */
public final class KvService extends MemberRpcService {
    private final MemberKeys keys;
    private final KvResponses responses;
    private final LargeKvResponses longResponses;
    private final RequestChecks checks;
    private final long requestBytesMax;
    private final FailPoints failPoints;

    /** Creates the service. */
    public KvService(KvorumMember member, int txnOpsMax, long requestBytesMax, FailPoints failPoints) {
        super("etcdserverpb.KV", member);
        this.failPoints = failPoints;
        this.keys = member.keys();
        this.responses = new KvResponses(headers);
        this.longResponses = new LargeKvResponses(headers);
        this.checks = new RequestChecks(txnOpsMax);
        this.requestBytesMax = requestBytesMax;
    }

    @Override
    public List<RpcMethod> methods() {
        return List.of(
                UnaryReplies.passed(ApiMethod.RANGE, this::range),
                new RpcMethod.ServerStreaming(
                        ApiMethod.RANGE_STREAM.name(),
                        MethodAccess.CHECKED_BY_METHOD,
                        (context, out) ->
                                new RangeStream(member, responses, requestBytesMax, context, out, failPoints)),
                UnaryReplies.passed(ApiMethod.PUT, this::put),
                UnaryReplies.passed(ApiMethod.DELETE_RANGE, this::deleteRange),
                UnaryReplies.passed(ApiMethod.TXN, this::txn),
                UnaryReplies.passed(ApiMethod.COMPACT, this::compact));
    }

    private void range(RpcContext context, Bytes message, UnaryReply reply) {
        var request = RangeRequest.decode(message);
        if (!UnaryReplies.refused(RequestChecks.range(request), reply)) {
            UnaryReplies.respond(
                    keys.range(request, context.caller()),
                    reply,
                    result -> longResponses.of(rows(result)),
                    result -> responses.range(rows(result)));
        }
    }

    private void put(RpcContext context, Bytes message, UnaryReply reply) {
        var request = PutRequest.decode(message);
        if (!UnaryReplies.refused(RequestChecks.put(request), reply)) {
            UnaryReplies.respond(member.propose(request, context.caller()), reply, this::written);
        }
    }

    private void deleteRange(RpcContext context, Bytes message, UnaryReply reply) {
        var request = DeleteRangeRequest.decode(message);
        if (!UnaryReplies.refused(RequestChecks.deleteRange(request), reply)) {
            var caller = context.caller();
            UnaryReplies.respond(
                    member.propose(request, caller),
                    reply,
                    result -> applied(((ApplyResult.Kv) result).result(), caller),
                    this::written);
        }
    }

    private void txn(RpcContext context, Bytes message, UnaryReply reply) {
        var request = TxnRequest.decode(message);
        if (!UnaryReplies.refused(checks.txn(request), reply)) {
            var caller = context.caller();
            UnaryReplies.respond(
                    keys.txn(request, caller),
                    reply,
                    request.isReadOnly() ? longResponses::of : result -> applied(result, caller),
                    this::written);
        }
    }

    private void compact(RpcContext context, Bytes message, UnaryReply reply) {
        var request = CompactionRequest.decode(message);
        var compacted = member.propose(request, context.caller()).thenCompose(result -> {
            var accepted = (ApplyResult.Compacted) result;
            return request.physical()
                    ? accepted.removed().thenApply(done -> accepted)
                    : CompletableFuture.completedFuture(accepted);
        });
        UnaryReplies.respond(compacted, reply, accepted -> headers.only(accepted.revision()));
    }

    /** Returns the response to a write if it is a long one, which can fail although the write has succeeded. */
    private @Nullable LargeMessage applied(WriteResult result, Caller caller) {
        var response = longResponses.of(result);
        var call = caller.call();
        if (response != null && call != null) {
            call.markApplied();
        }
        return response;
    }

    private Bytes written(ApplyResult result) {
        return written(((ApplyResult.Kv) result).result());
    }

    private Bytes written(WriteResult result) {
        return switch (result) {
            case WriteResult.Put put -> responses.put(put.revision(), put);
            case WriteResult.Deleted deleted -> responses.deleted(deleted.revision(), deleted);
            case WriteResult.Txn txn -> responses.txn(txn.revision(), txn);
            case WriteResult.Refused refused -> throw RpcException.of(refused.error());
        };
    }

    /** Returns the rows of a read. */
    static RangeResult.Rows rows(RangeResult result) {
        return switch (result) {
            case RangeResult.Rows rows -> rows;
            case RangeResult.Compacted _ -> throw new RequestException(ErrorCode.COMPACTED);
            case RangeResult.FutureRevision _ -> throw new RequestException(ErrorCode.FUTURE_REVISION);
        };
    }
}
