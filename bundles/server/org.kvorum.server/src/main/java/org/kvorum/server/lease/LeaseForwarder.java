// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.lease;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerLeaseResponse;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.concurrent.Ticker;
import org.kvorum.server.runtime.BatchPacer;

/**
 * Sends lease requests to one leader, over a bounded number of connections. Renewals that wait share one request. The
 * futures fail if there is no response. Thread-safe; the state belongs to the loop.
 */
final class LeaseForwarder {

    /** The timeout of one attempt. It is short, because a leader that does not respond may have been replaced. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final int BATCHES_MAX = 4;
    private static final int DISTANT_BATCHES_MAX = 16;
    private static final int BATCH_LEASES_MAX = 4096;
    private static final int SINGLES_MAX = 64;

    /** For so long, a leader that has rejected a batch counts as etcd. */
    private static final long UNBATCHED_NANOS = Duration.ofSeconds(10).toNanos();

    private final List<String> urls;
    private final PeerClient client;
    private final EventLoop loop;
    private final Ticker ticker;
    private final BatchPacer pacer;

    private final Queue<Request> renewals = new ArrayDeque<>();
    private final Queue<Request> singles = new ArrayDeque<>();
    private final Set<Request> unanswered = new LinkedHashSet<>();
    private int batchesSent;
    private int singlesSent;
    private long batchFromNanos;
    private boolean scheduled;

    /** A request that waits; {@code single} sends it on its own. */
    private record Request(
            long id,
            Supplier<CompletionStage<PeerLeaseResponse>> single,
            long sinceNanos,
            CompletableFuture<PeerLeaseResponse> response) {}

    LeaseForwarder(List<String> urls, PeerClient client, EventLoop loop, Ticker ticker) {
        this.urls = urls;
        this.client = client;
        this.loop = loop;
        this.ticker = ticker;
        this.pacer = new BatchPacer(loop, ticker, BATCHES_MAX, DISTANT_BATCHES_MAX, () -> change(() -> {}));
        this.batchFromNanos = ticker.nanos();
    }

    List<String> urls() {
        return urls;
    }

    CompletionStage<PeerLeaseResponse> renew(long id) {
        return add(renewals, id, () -> client.renewLease(urls, id, TIMEOUT));
    }

    /** Looks up a lease, without its keys. */
    CompletionStage<PeerLeaseResponse> timeToLive(long id) {
        return add(singles, id, () -> client.leaseTimeToLive(urls, id, false, TIMEOUT));
    }

    private CompletionStage<PeerLeaseResponse> add(
            Queue<Request> queue, long id, Supplier<CompletionStage<PeerLeaseResponse>> single) {
        var request = new Request(id, single, ticker.nanos(), new CompletableFuture<>());
        var response = request.response();
        change(() -> {
            queue.add(request);
            unanswered.add(request);
            var _ = response.whenComplete((reply, failure) -> unanswered.remove(request));
        });
        return response;
    }

    /** Fails all requests so far, so that they go to the next leader without waiting for their timeout. */
    void abandon() {
        change(() -> {
            renewals.clear();
            singles.clear();
            var reason = new RequestException(ErrorCode.LEADER_CHANGED);
            List.copyOf(unanswered).forEach(request -> request.response().completeExceptionally(reason));
        });
    }

    /** Changes the state. Sending follows after the other changes that wait for the loop. */
    private void change(Runnable change) {
        loop.execute(() -> {
            change.run();
            if (!scheduled) {
                scheduled = true;
                loop.execute(this::send);
            }
        });
    }

    private void send() {
        scheduled = false;
        if (ticker.nanos() - batchFromNanos < 0) {
            singles.addAll(take(renewals, Integer.MAX_VALUE));
        }
        var batch = take(renewals, !renewals.isEmpty() && pacer.isDue(batchesSent) ? BATCH_LEASES_MAX : 0);
        if (!batch.isEmpty()) {
            batchesSent++;
            long sentNanos = pacer.sent();
            var _ = client.renewLeases(urls, batch.stream().map(Request::id).toList(), TIMEOUT)
                    .whenComplete((ttls, failure) -> change(() -> {
                        batchesSent--;
                        if (failure == null) {
                            pacer.responded(sentNanos);
                            renewed(batch, ttls);
                        } else {
                            batch.forEach(request -> request.response().completeExceptionally(failure));
                        }
                    }));
        }
        for (var request : take(singles, SINGLES_MAX - singlesSent)) {
            singlesSent++;
            var _ = request.single()
                    .get()
                    .whenComplete((reply, failure) -> change(() -> {
                        singlesSent--;
                        Futures.complete(request.response(), reply, failure);
                    }));
        }
    }

    /** Removes the next requests. Those that have waited too long fail. */
    private List<Request> take(Queue<Request> queue, int countMax) {
        var taken = new ArrayList<Request>();
        while (taken.size() < countMax && !queue.isEmpty()) {
            var request = queue.remove();
            if (ticker.nanos() - request.sinceNanos() < TIMEOUT.toNanos()) {
                taken.add(request);
            } else {
                request.response().completeExceptionally(new RequestException(ErrorCode.TIMEOUT));
            }
        }
        return taken;
    }

    private void renewed(List<Request> batch, List<Long> ttls) {
        if (ttls.isEmpty()) {
            batchFromNanos = ticker.nanos() + UNBATCHED_NANOS;
        }
        for (int i = 0; i < batch.size(); i++) {
            var request = batch.get(i);
            if (ttls.isEmpty() || ttls.get(i) == 0) {
                singles.add(request);
            } else {
                request.response().complete(new PeerLeaseResponse.Renewed(request.id(), ttls.get(i)));
            }
        }
    }
}
