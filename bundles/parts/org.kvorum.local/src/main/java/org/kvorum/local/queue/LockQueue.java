// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local.queue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.Compare;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.KeyRange;
import org.kvorum.command.KeyValue;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;

/**
 * The queues of all locks and elections of a member. Each contender creates a key below the name, attached to its
 * lease. The oldest key holds the lock or leads. Futures fail with a {@link RequestException} if the member refuses a
 * request.
 */
public final class LockQueue {
    private static final int ASCENDING = 1;
    private static final int DESCENDING = 2;
    private static final int BY_CREATE_REVISION = 2;

    private final Member member;
    private final Supplier<Caller> caller;

    /**
     * Creates the queues of a member.
     *
     * @param caller returns the client that uses them; called for each request, because a client may wait long in a
     *     queue
     */
    public LockQueue(Member member, Supplier<Caller> caller) {
        this.member = member;
        this.caller = caller;
    }

    /** Returns the prefix of all keys in a queue. */
    public static Bytes prefix(Bytes name) {
        return name.concat(Bytes.utf8("/"));
    }

    /**
     * Returns the key of a lease in a queue: its id is written as Go prints it in hexadecimal, signed and without
     * padding.
     */
    public static Bytes key(Bytes name, long lease) {
        return prefix(name).concat(Bytes.utf8(Long.toString(lease, 16)));
    }

    /** Takes a place at the end of the queue. A lease that has a place already keeps it, with its old value. */
    public CompletableFuture<Place> enter(Bytes name, long lease, Bytes value) {
        var key = key(name, lease);
        var put = new RequestOp.Put(new PutRequest(key, value, lease, false, false, false));
        var get = new RequestOp.Range(single(key));
        var first = new RequestOp.Range(oldest(name));
        var request = new TxnRequest(List.of(createdAt(key, 0)), List.of(put, first), List.of(get, first));
        return txn(request).thenApply(done -> {
            var existing = done.succeeded()
                    ? null
                    : KeyValue.decode(rows(done, 0).kvs().get(0));
            long created = existing == null ? done.revision() : existing.createRevision();
            var owners = rows(done, 1).kvs();
            boolean isFirst = owners.isEmpty() || KeyValue.decode(owners.get(0)).createRevision() == created;
            return new Place(
                    name, key, lease, created, done.revision(), existing == null ? value : existing.value(), isFirst);
        });
    }

    private static RangeResult.Rows rows(WriteResult.Txn txn, int index) {
        return (RangeResult.Rows) txn.responses().get(index);
    }

    /**
     * Completes when no other place is before this one. The place itself may be gone by then, together with its lease.
     * Fails with {@link ErrorCode#COMPACTED} if a compaction has removed what it waits for; it may be called again
     * then. Complete or cancel the future to end the waiting.
     */
    public CompletableFuture<Void> awaitTurn(Place place) {
        return place.first() ? CompletableFuture.completedFuture(null) : new Turn(member, caller, this, place).begin();
    }

    /** Reads the key of the place that is directly before this one, without its value; no row if there is none. */
    CompletableFuture<RangeResult.Rows> before(Place place) {
        return range(ordered(place.name(), DESCENDING, true, place.createRevision() - 1));
    }

    /** Reads the key of the first place; no row if the queue is empty. */
    public CompletableFuture<RangeResult.Rows> first(Bytes name) {
        return range(oldest(name));
    }

    /** Reads the key of a place; no row if the place is gone. */
    public CompletableFuture<RangeResult.Rows> get(Bytes key) {
        return range(single(key));
    }

    /** Writes a new value to the key of a place, unless the place is gone; the outcome tells which. */
    public CompletableFuture<WriteResult.Txn> setValue(Bytes key, long createRevision, Bytes value, long lease) {
        return ifThere(key, createRevision, new RequestOp.Put(new PutRequest(key, value, lease, false, false, false)));
    }

    /** Gives up a place, unless it is gone; the outcome tells which. */
    public CompletableFuture<WriteResult.Txn> leave(Bytes key, long createRevision) {
        return ifThere(key, createRevision, new RequestOp.DeleteRange(new DeleteRangeRequest(key, Bytes.EMPTY, false)));
    }

    private CompletableFuture<WriteResult.Txn> ifThere(Bytes key, long createRevision, RequestOp change) {
        return key.isEmpty()
                ? CompletableFuture.failedFuture(new RequestException(ErrorCode.EMPTY_KEY))
                : txn(new TxnRequest(List.of(createdAt(key, createRevision)), List.of(change), List.of()));
    }

    private CompletableFuture<WriteResult.Txn> txn(TxnRequest request) {
        return member.keys().txn(request, caller.get()).thenApply(result -> {
            if (result instanceof WriteResult.Refused refused) {
                throw new RequestException(refused.error());
            }
            return (WriteResult.Txn) result;
        });
    }

    private CompletableFuture<RangeResult.Rows> range(RangeRequest request) {
        // the newest revision is neither compacted nor in the future
        return member.keys().range(request, caller.get()).thenApply(RangeResult.Rows.class::cast);
    }

    private static Compare createdAt(Bytes key, long revision) {
        return Compare.number(key, Compare.CREATE, Compare.EQUAL, revision);
    }

    private static RangeRequest single(Bytes key) {
        return RangeRequest.of(key, Bytes.EMPTY);
    }

    private static RangeRequest oldest(Bytes name) {
        return ordered(name, ASCENDING, false, 0);
    }

    private static RangeRequest ordered(Bytes name, int order, boolean keysOnly, long maxCreateRevision) {
        var range = KeyRange.prefix(prefix(name));
        return new RangeRequest(
                range.key(),
                range.rangeEnd(),
                1,
                0,
                order,
                BY_CREATE_REVISION,
                false,
                keysOnly,
                false,
                0,
                0,
                0,
                maxCreateRevision);
    }
}
