// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.ConnectionState;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.GetResult;
import org.kvorum.api.client.KvorumException;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.rpc.ClientFuture;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.spi.ClientRuntime;
import org.kvorum.concurrent.Futures;

/**
 * Follows how far a {@link PrefixCache} is: for callers that wait for a revision, and after an outage. A watch is
 * silent about the revisions that change other keys. So while somebody waits, this class reads a summary of the keys,
 * and lets the cache compare. Thread-safe.
 */
final class CacheProgress {
    private static final int BACKOFF_STEPS_MIN = 2;
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final Client client;
    private final ClientRuntime runtime;
    private final Get summary;
    private final Consumer<GetResult> compare;

    /** Orders all events. The fields that are not volatile belong to it. */
    private final Executor serial;

    private final Set<Waiter> waiters = new LinkedHashSet<>();
    private Client.Subscription observing = () -> {};
    private @Nullable KvorumException end;
    private boolean checking;
    private long reached;
    private int outages;

    /** The revision of the cluster after the last outage. */
    private volatile long recoveredAt;

    private record Waiter(long revision, CompletableFuture<Void> done) {}

    /** Creates the object. {@code compare} receives the number of keys, and the one that was changed last. */
    CacheProgress(Client client, KeyRange keys, Consumer<GetResult> compare) {
        this.client = client;
        this.runtime = ClientRuntime.of(client);
        this.summary = Get.of(keys)
                .sorted(Get.SortBy.MOD_REVISION, Get.Order.DESCENDING)
                .limit(1)
                .keysOnly();
        this.compare = compare;
        this.serial = new SerialExecutor(runtime.scheduler().internal());
    }

    void start() {
        serial.execute(() -> observing = runtime.connection().observe(state -> {
            if (state == ConnectionState.DISCONNECTED) {
                recoveredAt = UNKNOWN;
            }
            serial.execute(() -> {
                if (state == ConnectionState.DISCONNECTED) {
                    recoveredAt = UNKNOWN;
                    outages++;
                } else {
                    checkLater(0);
                }
            });
        }));
    }

    /** Returns whether a cache at this revision is behind an outage. */
    boolean isStale(long revision) {
        return runtime.connection().state() != ConnectionState.CONNECTED || revision < recoveredAt;
    }

    CompletableFuture<Void> await(long revision) {
        var waiter = new Waiter(revision, new CompletableFuture<>());
        serial.execute(() -> {
            waiters.add(waiter);
            release();
            checkLater(0);
        });
        var _ = waiter.done().whenComplete((_, _) -> serial.execute(() -> waiters.remove(waiter)));
        return ClientFuture.of(waiter.done(), runtime.scheduler());
    }

    void reached(long revision) {
        serial.execute(() -> {
            reached = revision;
            release();
            checkLater(0);
        });
    }

    void end(KvorumException reason) {
        serial.execute(() -> {
            end = reason;
            observing.close();
            release();
        });
    }

    private void release() {
        for (var waiter : waiters) {
            if (end != null || waiter.revision() <= reached) {
                Futures.complete(waiter.done(), null, end);
            }
        }
    }

    private boolean isBehind() {
        return end == null
                && (reached < recoveredAt
                        || waiters.stream().anyMatch(waiter -> !waiter.done().isDone()));
    }

    /** Usually, the watch is faster than the first pause. */
    private void checkLater(int checks) {
        if (!checking && isBehind() && runtime.closed().isEmpty()) {
            checking = true;
            runtime.afterBackoff(BACKOFF_STEPS_MIN + checks, () -> serial.execute(() -> check(checks)));
        }
    }

    private void check(int checks) {
        if (!isBehind()) {
            checking = false;
            return;
        }
        int outagesBefore = outages;
        var _ = ClientFuture.internal(client.keyValue().get(summary))
                .whenCompleteAsync(
                        (found, failure) -> {
                            checking = false;
                            // After a failure, the next check tries again. A permanent one also ends the watch.
                            if (failure == null) {
                                if (outages == outagesBefore) {
                                    recoveredAt = Math.min(recoveredAt, found.revision());
                                }
                                compare.accept(found);
                            }
                            serial.execute(() -> checkLater(checks + 1));
                        },
                        serial);
    }
}
