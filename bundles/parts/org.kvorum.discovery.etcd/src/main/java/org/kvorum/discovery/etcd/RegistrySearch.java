// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.etcd;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.TxnCondition;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.rpc.Errors;
import org.kvorum.concurrent.Backoff;
import org.kvorum.concurrent.Futures;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.discovery.DiscoveryException;
import org.kvorum.spi.discovery.DiscoveryRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers the member and waits until all other initial members have registered, too. One step runs at a time. */
final class RegistrySearch {
    private static final Logger LOG = LoggerFactory.getLogger(RegistrySearch.class);

    /** The longest backoff between two attempts is this power of two. */
    private static final int BACKOFF_FACTOR_MAX = 256;

    /** Errors that a retry cannot solve. */
    private static final Set<StatusCode> FINAL =
            Set.of(StatusCode.INVALID_ARGUMENT, StatusCode.PERMISSION_DENIED, StatusCode.UNIMPLEMENTED);

    private final DiscoveryRequest request;
    private final Client client;
    private final RegistryKeys keys;
    private final String ownKey;
    private final Duration backoffUnit;
    private final CompletableFuture<DiscoveredCluster> result = new CompletableFuture<>();
    private int failures;

    /**
     * Creates a search.
     *
     * @param memberId the id of the member, which is part of its key
     * @param backoffUnit the unit of the backoff between attempts, which grows by powers of two
     */
    RegistrySearch(DiscoveryRequest request, Client client, RegistryKeys keys, long memberId, Duration backoffUnit) {
        this.request = request;
        this.client = client;
        this.keys = keys;
        this.ownKey = keys.member(memberId);
        this.backoffUnit = backoffUnit;
    }

    CompletableFuture<DiscoveredCluster> begin() {
        attempt();
        return result;
    }

    private void attempt() {
        if (!result.isDone()) {
            var _ = read().thenCompose(registry -> enter())
                    .thenCompose(_ -> awaitOthers())
                    .whenComplete((members, failure) -> {
                        if (failure == null) {
                            LOG.atInfo()
                                    .addKeyValue("initial-cluster", members)
                                    .log("found all needed peers from discovery server");
                            result.complete(new DiscoveredCluster(members, keys.token()));
                        } else if (!result.isDone()) {
                            failed(Futures.unwrap(failure));
                        }
                    });
        }
    }

    /** Reads the registry, and fails if it is full without this member. */
    private CompletableFuture<Registry> read() {
        return client.keyValue().get(keys.size()).thenCompose(size -> {
            int members = Registry.parseSize(
                    size.orElseThrow(() -> new DiscoveryException("discovery: size key not found: the service has no "
                                    + keys.withoutToken(keys.size())
                                    + "; put the number of members there, or correct --discovery-token"))
                            .text());
            return client.keyValue().get(Get.of(members())).thenApply(found -> {
                var registry = new Registry(members, found.entries(), found.revision());
                registry.requireSeat(ownKey);
                return registry;
            });
        });
    }

    private KeyRange members() {
        return KeyRange.prefix(Bytes.utf8(keys.members()));
    }

    private CompletableFuture<Void> enter() {
        var key = Bytes.utf8(ownKey);
        var create = Txn.when(
                        TxnCondition.number(key, TxnCondition.Target.CREATE_REVISION, TxnCondition.Relation.EQUAL, 0))
                .then(Put.of(ownKey, request.self()))
                .otherwise(Get.of(KeyRange.single(key)));
        return client.keyValue().txn(create).thenAccept(done -> {
            var there =
                    done.succeeded() ? request.self() : done.entries(0).get(0).text();
            if (!there.equals(request.self())) {
                throw new DiscoveryException("discovery: found duplicate id: " + keys.withoutToken(ownKey) + " is "
                        + there + ", this member is " + request.self());
            }
        });
    }

    /** Completes with the initial members in the form of {@code --initial-cluster}. */
    private CompletableFuture<String> awaitOthers() {
        return read().thenCompose(registry -> {
            if (registry.isComplete()) {
                return CompletableFuture.completedFuture(registry.initialCluster());
            }
            LOG.atInfo()
                    .addKeyValue("found-peers", registry.entries().size())
                    .addKeyValue(
                            "needed-peers", registry.size() - registry.entries().size())
                    .log("waiting for peers from discovery server");
            failures = 0;
            return awaitChange(registry.revision()).thenCompose(changed -> awaitOthers());
        });
    }

    private CompletableFuture<Void> awaitChange(long after) {
        var change = new CompletableFuture<Void>();
        var watching = client.watch().watch(WatchRequest.of(members()).from(after + 1), new WatchListener() {
            @Override
            public void changed(long revision, List<KeyEvent> events) {
                change.complete(null);
            }

            @Override
            public void compacted(long fromRevision, long nextRevision) {
                change.complete(null);
            }

            @Override
            public void ended(KvorumException reason) {
                change.completeExceptionally(reason);
            }
        });
        return change.whenComplete((done, failure) -> watching.close());
    }

    private void failed(Throwable failure) {
        if (failure instanceof DiscoveryException
                || (failure instanceof KvorumException error && FINAL.contains(error.status()))) {
            result.completeExceptionally(
                    new DiscoveryException("failed to join discovery cluster (" + failure.getMessage() + ")"));
            return;
        }
        var pause = new Backoff(backoffUnit, Duration.ofNanos(backoffUnit.toNanos() * BACKOFF_FACTOR_MAX))
                .delay(++failures);
        LOG.atWarn()
                .addKeyValue("error", Errors.of(failure).getMessage())
                .addKeyValue("backoff", pause)
                .log("retry connecting to discovery service");
        request.schedule(pause, this::attempt);
    }
}
