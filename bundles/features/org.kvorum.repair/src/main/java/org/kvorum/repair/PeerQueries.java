// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries several members in parallel. */
final class PeerQueries {
    private static final Logger LOG = LoggerFactory.getLogger(PeerQueries.class);

    private PeerQueries() {}

    /** Completes when all have responded or failed, with the responses in the order of the members. Never fails. */
    static <K, T> CompletableFuture<Map<K, T>> of(
            Collection<K> asked, Function<K, ? extends CompletionStage<Optional<T>>> query) {
        var pending = new LinkedHashMap<K, CompletableFuture<Optional<T>>>();
        for (K each : asked) {
            pending.put(
                    each,
                    query.apply(each)
                            .exceptionally(failure -> {
                                LOG.atDebug().addKeyValue("reason", failure).log("no response from peer");
                                return Optional.empty();
                            })
                            .toCompletableFuture());
        }
        return CompletableFuture.allOf(pending.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> {
                    var responses = new LinkedHashMap<K, T>();
                    pending.forEach((each, response) -> response.join().ifPresent(value -> responses.put(each, value)));
                    return responses;
                });
    }
}
