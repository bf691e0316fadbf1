// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.Put;
import org.kvorum.client.recipe.RecipeSupervisor;
import org.kvorum.client.rpc.Errors;

/** The offers of one election, as keys with leases. Never blocks. One thread publishes and closes. */
final class Offers {
    private final Client client;
    private final String key;
    private final Duration ttl;
    private final Runnable changed;
    private final RecipeSupervisor<?> cache;
    private volatile List<KvEntry> entries = List.of();
    private volatile String error = "no response from a quorum";
    private volatile boolean outdated;
    private CompletableFuture<HeldLease> lease;
    private CompletableFuture<?> writing = CompletableFuture.completedFuture(null);

    Offers(Client client, String prefix, String framework, Duration ttl, Runnable changed) {
        this.client = client;
        this.key = prefix + framework;
        this.ttl = ttl;
        this.changed = changed;
        this.lease = client.leases().hold(ttl);
        this.cache = RecipeSupervisor.follow(client, prefix, this::update, failure -> {
            failed(failure);
            update(List.of());
        });
    }

    private void update(List<KvEntry> now) {
        entries = now;
        changed.run();
    }

    private void failed(Throwable failure) {
        error = String.valueOf(Errors.of(failure).getMessage());
    }

    List<Offer> others() {
        return entries.stream()
                .filter(entry -> entry.lease() != 0 && !entry.keyText().equals(key))
                .map(entry -> Offer.decode(entry.text()))
                .toList();
    }

    /** Returns why {@link #others} may be out of date; empty if the own offer was read back, and its lease is held. */
    Optional<String> error() {
        return own().isPresent() ? Optional.empty() : Optional.of(error);
    }

    /** Returns why the others may see an outdated offer of this framework, or none. */
    Optional<String> problem() {
        return outdated ? Optional.of(error) : error();
    }

    private Optional<HeldLease> held() {
        return lease.isDone() && !lease.isCompletedExceptionally()
                ? Optional.of(lease.join()).filter(HeldLease::isHeld)
                : Optional.empty();
    }

    private Optional<KvEntry> own() {
        return held().flatMap(held ->
                entries.stream().filter(entry -> entry.lease() == held.id()).findAny());
    }

    /** Starts a write, unless the key is up to date or one is in progress. Call it repeatedly. */
    void publish(Offer offer) {
        var text = offer.encode();
        if (!writing.isDone()) {
            return;
        }
        if (own().filter(entry -> entry.text().equals(text)).isPresent()) {
            outdated = false;
            return;
        }
        if (lease.isDone() && held().isEmpty()) {
            lease = client.leases().hold(ttl);
        }
        writing = lease.thenCompose(
                        held -> client.keyValue().put(Put.of(key, text).lease(held.id())))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        failed(failure);
                    }
                    outdated = failure != null;
                });
    }

    /** Completes when the own offer is deleted. */
    CompletableFuture<Void> close() {
        cache.close();
        lease.cancel(false);
        return held().map(HeldLease::release).orElseGet(() -> CompletableFuture.completedFuture(null));
    }
}
