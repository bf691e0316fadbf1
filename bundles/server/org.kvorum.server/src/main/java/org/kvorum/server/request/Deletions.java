// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.member.RequestException;
import org.kvorum.command.Command;
import org.kvorum.command.KeyAccess;

/**
 * Refuses to propose deletions that the heap cannot hold. A deletion is one revision, so all its records and events are
 * in memory at the same time. A committed one that is too large would crash every member, and again at each start.
 * Thread-safe.
 */
final class Deletions {
    /** The keys of the deletions that are proposed and not applied yet. */
    private final AtomicLong running = new AtomicLong();

    /**
     * Proposes the command, if there is space for the ranges that it deletes. The keys of a lease have their memory
     * reserved from the start.
     */
    <T> CompletableFuture<T> propose(
            Command command, KvStore store, MemoryBudget memory, Supplier<CompletableFuture<T>> proposal) {
        long sum = 0;
        for (var touch : command.touches()) {
            if (touch.kind() == KeyAccess.Kind.DELETE && !touch.keys().isSingle()) {
                sum += store.usage(touch.keys()).keys();
            }
        }
        if (sum == 0) {
            return proposal.get();
        }
        long keys = Math.min(sum, store.keys());
        // A part of the reserve is for this, so that a full member can still be emptied.
        long free = Math.max(0, memory.bytes(Share.DATA) - memory.dataBytes()) + memory.bytes(Share.RESERVE) / 2;
        long keysMax = free / KvStore.DELETION_BYTES;
        if (keysMax < keys) {
            throw new RequestException(
                    ErrorCode.DELETION_TOO_LARGE,
                    "the range has " + keys + " keys, but the heap is only large enough for " + keysMax
                            + "; delete smaller ranges, or give the member a larger heap");
        }
        if (keysMax < running.addAndGet(keys)) {
            running.addAndGet(-keys);
            throw new RequestException(ErrorCode.TOO_MANY_REQUESTS);
        }
        var response = proposal.get();
        return response.whenComplete((result, failure) -> running.addAndGet(-keys));
    }
}
