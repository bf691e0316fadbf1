// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.space;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.RequestException;
import org.kvorum.command.AlarmRequest;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.server.apply.Quota;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.state.Defragmentation;
import org.kvorum.server.state.StateMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees what a member at its quota can free by itself, before it raises the space alarm for the whole cluster. Its size
 * may be that of a past state, or include compacted revisions and free pages. So it catches up with the leader,
 * finishes its compactions, and defragments. Thread-safe; the steps run on the apply loop.
 */
public final class QuotaOverflow {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaOverflow.class);
    private static final Duration POLL = Duration.ofMillis(20);

    /** A defragmentation must be able to free this part of the file, so that it is not repeated for each write. */
    private static final int UNUSED_DIVISOR = 16;

    /** Compactions that never end may let the data grow by this part, while other members accept writes. */
    private static final int GROWTH_DIVISOR = 8;

    private final MemberRuntime runtime;
    private final EventLoop loop;
    private final StateMachine state;
    private final Quota quota;
    private final Supplier<CompletableFuture<Void>> catchUp;
    private final Defragmentation defragmentation;
    private final LongSupplier diskFreeBytes;

    /** Guarded by this object. */
    private @Nullable CompletableFuture<Void> running;

    /** The cost of the largest write that waits. Guarded by this object. */
    private long costMax;

    /** @param catchUp completes when all entries that are committed at the time of the call are applied */
    public QuotaOverflow(
            MemberRuntime runtime,
            StateMachine state,
            Quota quota,
            Supplier<CompletableFuture<Void>> catchUp,
            Defragmentation defragmentation,
            LongSupplier diskFreeBytes) {
        this.runtime = runtime;
        this.loop = runtime.loops().apply();
        this.state = state;
        this.quota = quota;
        this.catchUp = catchUp;
        this.defragmentation = defragmentation;
        this.diskFreeBytes = diskFreeBytes;
    }

    /**
     * Reacts to a committed write that has exceeded the quota. Calls {@code decide} when it has freed what it can. If
     * the member cannot catch up, the next write calls this again.
     */
    public void applied(Runnable decide) {
        if (!isRunning()) {
            var _ = freeSpace(0).thenRun(decide);
        }
    }

    /**
     * Completes when the quota can decide about a write of this cost. Fails if that takes longer than a request may, or
     * if the member cannot catch up.
     */
    public CompletableFuture<Void> beforeRefusing(long cost) {
        var decided = runtime.lifecycle().track(freeSpace(cost).copy());
        var timer = loop.schedule(
                runtime.options().requestTimeout(),
                () -> decided.completeExceptionally(new RequestException(ErrorCode.TOO_MANY_REQUESTS)));
        return decided.whenComplete((_, _) -> timer.cancel());
    }

    private synchronized boolean isRunning() {
        return running != null;
    }

    private synchronized long costMax() {
        return costMax;
    }

    private CompletableFuture<Void> freeSpace(long cost) {
        var begun = new CompletableFuture<Void>();
        synchronized (this) {
            costMax = Math.max(costMax, cost);
            if (running != null) {
                return running;
            }
            running = begun;
        }
        var _ = catchUp.get()
                .whenComplete((_, failure) -> loop.execute(() -> {
                    if (failure != null || state.alarms().isActive(AlarmRequest.NOSPACE)) {
                        end(begun, failure);
                    } else {
                        long inUse = state.backend().sizeInUseBytes();
                        awaitCompactions(
                                begun,
                                inUse + inUse / GROWTH_DIVISOR,
                                quota.heap().bytesAfterLittleGrowth());
                    }
                }));
        return begun;
    }

    private void awaitCompactions(CompletableFuture<Void> done, long inUseMax, long heapMax) {
        if (quota.fits(costMax())) {
            end(done, null);
        } else if (state.store().isCompactingIndex()
                && state.backend().sizeInUseBytes() <= inUseMax
                && quota.heap().bytes() <= heapMax) {
            loop.schedule(POLL, () -> awaitCompactions(done, inUseMax, heapMax));
        } else {
            // A failed defragmentation logs its reason, and the quota decides as without it.
            var _ = state.backend()
                    .commit()
                    .thenCompose(_ -> defragmentIfUseful())
                    .whenComplete((_, _) -> loop.execute(() -> end(done, null)));
        }
    }

    private CompletableFuture<Void> defragmentIfUseful() {
        long size = state.backend().sizeBytes();
        long inUse = state.backend().sizeInUseBytes();
        long limit = quota.bytesMax().getAsLong();
        long cost = costMax();
        // Large values may be copied to the end of the file first, and a full disk stops the member.
        if (size + cost < limit
                || limit <= inUse + cost
                || size - inUse < size / UNUSED_DIVISOR
                || diskFreeBytes.getAsLong() < inUse) {
            return CompletableFuture.completedFuture(null);
        }
        LOG.atInfo()
                .addKeyValue("current-db-size-bytes", size)
                .addKeyValue("current-db-size-in-use-bytes", inUse)
                .addKeyValue("quota-size-bytes", limit)
                .log("defragmenting, because free pages fill the quota");
        return defragmentation.run();
    }

    private void end(CompletableFuture<Void> done, @Nullable Throwable failure) {
        synchronized (this) {
            running = null;
            costMax = 0;
        }
        Futures.complete(done, null, failure);
    }
}
