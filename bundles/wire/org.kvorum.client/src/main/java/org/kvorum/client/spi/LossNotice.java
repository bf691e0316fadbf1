// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.client.rpc.Scheduler;

/** Tells the application that a lease or a lock is lost. No subscriber can delay another one. Thread-safe. */
final class LossNotice {
    private final Scheduler scheduler;
    private final List<CompletableFuture<Void>> subscribers = new ArrayList<>(0);
    private boolean sent;

    LossNotice(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    synchronized CompletableFuture<Void> subscribe() {
        if (sent) {
            return CompletableFuture.completedFuture(null);
        }
        // A subscriber may have given up, for example with orTimeout.
        if (Integer.bitCount(subscribers.size()) == 1) {
            subscribers.removeIf(CompletableFuture::isDone);
        }
        subscribers.add(new CompletableFuture<>());
        return subscribers.getLast();
    }

    synchronized int subscribers() {
        return subscribers.size();
    }

    /** Completes the futures of the subscribers. The result completes when their stages have run. */
    CompletableFuture<Void> send() {
        List<CompletableFuture<Void>> waiting;
        synchronized (this) {
            sent = true;
            waiting = List.copyOf(subscribers);
            subscribers.clear();
        }
        return CompletableFuture.allOf(waiting.stream()
                .map(lost -> CompletableFuture.runAsync(() -> lost.complete(null), scheduler.urgent()))
                .toArray(CompletableFuture<?>[]::new));
    }
}
