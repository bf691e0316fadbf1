// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kvorum.cli.CommandFailure;
import org.kvorum.proto.etcdserverpb.Compare;
import org.kvorum.proto.etcdserverpb.DeleteRangeRequest;
import org.kvorum.proto.etcdserverpb.KVGrpc;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.etcdserverpb.RequestOp;
import org.kvorum.proto.etcdserverpb.TxnRequest;
import org.kvorum.proto.etcdserverpb.TxnResponse;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.etcdserverpb.WatchResponse;
import org.kvorum.proto.mvccpb.Event;
import org.kvorum.proto.mvccpb.KeyValue;

/**
 * The recipe of etcd's client for locks and elections, compatible with it: each waiting client has a key below a common
 * prefix, and the oldest key wins.
 */
final class Queue {
    private final Call call;
    private final Session session;
    private final ByteString prefix;
    private final ByteString key;
    private long created;
    private long revision;

    Queue(Call call, Session session, String name) {
        this.call = call;
        this.session = session;
        this.prefix = prefix(name);
        this.key = prefix.concat(Keys.of(Long.toHexString(session.lease())));
    }

    static ByteString prefix(String name) {
        return Keys.of(name + "/");
    }

    ByteString key() {
        return key;
    }

    /** Creates the key of this client with a value. */
    void join(ByteString value) {
        TxnResponse joined = session.ask(
                KVGrpc.getTxnMethod(),
                TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder()
                                .setKey(key)
                                .setTarget(Compare.CompareTarget.CREATE)
                                .setResult(Compare.CompareResult.EQUAL)
                                .setCreateRevision(0))
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestPut(PutRequest.newBuilder()
                                        .setKey(key)
                                        .setValue(value)
                                        .setLease(session.lease())))
                        .addFailure(RequestOp.newBuilder()
                                .setRequestRange(RangeRequest.newBuilder().setKey(key)))
                        .build());
        created = joined.getSucceeded()
                ? joined.getHeader().getRevision()
                : joined.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
    }

    /** Waits until this client has the oldest key. On a failure it deletes its key. */
    void awaitTurn() {
        try {
            for (Optional<KeyValue> before = before(); before.isPresent(); before = before()) {
                awaitDeletion(before.get().getKey());
            }
        } catch (CommandFailure failure) {
            leave();
            throw failure;
        }
    }

    /** Returns the key that was created last before the own one; empty if the own one is the oldest. */
    private Optional<KeyValue> before() {
        RangeResponse response = session.ask(
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder()
                        .setKey(prefix)
                        .setRangeEnd(Keys.prefixEnd(prefix))
                        .setMaxCreateRevision(created - 1)
                        .setSortTarget(RangeRequest.SortTarget.CREATE)
                        .setSortOrder(RangeRequest.SortOrder.DESCEND)
                        .setLimit(1)
                        .build());
        revision = response.getHeader().getRevision();
        return response.getKvsList().stream().findFirst();
    }

    private void awaitDeletion(ByteString other) {
        var request = WatchCreateRequest.newBuilder()
                .setKey(other)
                .setStartRevision(revision)
                .build();
        try (var stream = new ResumingWatch(call, request)) {
            for (var next = stream.next(); next.isPresent(); next = stream.next()) {
                WatchResponse response = next.get();
                if (response.getCanceled()) {
                    throw new CommandFailure(CommandFailure.ERROR, response.getCancelReason());
                }
                if (response.getEventsList().stream().anyMatch(event -> event.getType() == Event.EventType.DELETE)) {
                    return;
                }
            }
        }
        throw new CommandFailure(CommandFailure.ERROR, "context canceled");
    }

    /** Returns the current state of the own key. */
    RangeResponse own() {
        return session.ask(
                KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(key).build());
    }

    /** Deletes the own key, unless another client has created it again meanwhile. */
    void leave() {
        session.ask(
                KVGrpc.getTxnMethod(),
                TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder()
                                .setKey(key)
                                .setTarget(Compare.CompareTarget.CREATE)
                                .setResult(Compare.CompareResult.EQUAL)
                                .setCreateRevision(created))
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestDeleteRange(
                                        DeleteRangeRequest.newBuilder().setKey(key)))
                        .build());
    }
}
