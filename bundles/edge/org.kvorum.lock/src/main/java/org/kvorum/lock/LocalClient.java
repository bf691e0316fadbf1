// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lock;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.watch.WatchCreate;
import org.kvorum.api.watch.WatchSink;
import org.kvorum.api.watch.WatchStream;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireWriter;
import org.kvorum.command.Command;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.KeyRange;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.local.queue.LockQueue;

/** The requests of one call to the member. Thread-safe; refused requests fail the future. */
final class LocalClient {
    private static final long SESSION_TTL_SECONDS = 60;

    private final Member member;
    private final RandomGenerator random;
    private final Supplier<Caller> caller;
    private final LockQueue queue;

    /**
     * Creates the client of one call.
     *
     * @param caller returns the origin of the call; called for each request, because a client may wait long for a lock
     */
    LocalClient(Member member, RandomGenerator random, Supplier<Caller> caller) {
        this.member = member;
        this.random = random;
        this.caller = caller;
        this.queue = new LockQueue(member, caller);
    }

    /** Completes with the given lease. For 0, creates a new lease, which the client must renew. */
    CompletableFuture<Long> session(long lease) {
        if (lease != 0) {
            return CompletableFuture.completedFuture(lease);
        }
        long id = Math.max(1, random.nextLong() & Long.MAX_VALUE);
        return propose(new LeaseGrantRequest(SESSION_TTL_SECONDS, id)).thenApply(granted -> id);
    }

    /** Deletes the key; completes with the revision, also if there was no such key. */
    CompletableFuture<Long> delete(Bytes key) {
        if (key.isEmpty()) {
            return CompletableFuture.failedFuture(new RequestException(ErrorCode.EMPTY_KEY));
        }
        return propose(new DeleteRangeRequest(key, Bytes.EMPTY, false)).thenApply(applied -> {
            var done = (ApplyResult.Kv) applied;
            if (done.result() instanceof WriteResult.Refused refused) {
                throw new RequestException(refused.error());
            }
            return done.revision();
        });
    }

    /** Returns the places of all locks and elections. */
    LockQueue queue() {
        return queue;
    }

    /** Returns a request of the client to watch the keys. */
    WatchCreate watch(KeyRange range, long startRevision) {
        return WatchCreate.of(range, startRevision, caller.get());
    }

    /** Opens a stream of watchers; the user of this object closes it. */
    WatchStream watches(WatchSink sink) {
        return member.keys().watches().open(sink);
    }

    /** Runs the task when a stream can be opened after the hub has ended one. */
    void whenWatchesOpen(Runnable task) {
        member.keys().watches().whenOpen(task);
    }

    /** Writes a response header as field 1. */
    WireWriter header(long revision) {
        return new WireWriter(64).message(1, out -> out.varint(1, member.clusterId())
                .varint(2, member.memberId())
                .varint(3, revision)
                .varint(4, member.term()));
    }

    private CompletableFuture<ApplyResult> propose(Command command) {
        return member.propose(command, caller.get());
    }
}
