// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.concurrent.Ticker;
import org.kvorum.proto.etcdserverpb.RangeRequest;

/**
 * The responses of the last ranges, for serializable reads. Only writes through this proxy remove responses, so they
 * can be old. Thread-safe.
 */
final class RangeCache {
    /** The same number as in etcd. */
    private static final int ENTRIES_MAX = 2048;
    /** Larger responses, counted with their keys, are not kept, so that the cache needs at most 64 MiB. */
    private static final int RESPONSE_BYTES_MAX = 32 * 1024;

    /** Permissions can change without this proxy. */
    private static final long AGE_MAX_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Ticker ticker;
    private final Metrics.Gauge hits;
    private final Metrics.Gauge misses;
    private final Map<Key, Kept> responses = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, Kept> eldest) {
            return size() > ENTRIES_MAX;
        }
    };
    private long writes;

    /** A request of a client; other clients may not have the permission to read the same keys. */
    record Key(ClientMetadata identity, RangeRequest request, KeyRange keys) {
        /** Creates the key of a request. Only serializable requests use the response, but all of them provide it. */
        static Key of(ClientMetadata identity, RangeRequest request) {
            return new Key(
                    identity,
                    request.toBuilder().setSerializable(true).build(),
                    new KeyRange(Protobuf.bytes(request.getKey()), Protobuf.bytes(request.getRangeEnd())));
        }
    }

    private record Kept(Bytes response, long sinceNanos) {}

    RangeCache(Ticker ticker, Metrics metrics) {
        this.ticker = ticker;
        this.hits = metrics.gauge("etcd_grpc_proxy_cache_hits_total", "Ranges served from the cache.");
        this.misses =
                metrics.gauge("etcd_grpc_proxy_cache_misses_total", "Serializable ranges that were not in the cache.");
        metrics.gauge("etcd_grpc_proxy_cache_keys_total", "Responses in the cache.", List.of(), this::size);
    }

    private synchronized int size() {
        return responses.size();
    }

    /** Returns the response of an equal request, {@code null} if there is none. */
    synchronized @Nullable Bytes find(Key key) {
        var kept = responses.get(key);
        if (kept == null || ticker.nanos() - kept.sinceNanos() >= AGE_MAX_NANOS) {
            misses.add(1);
            return null;
        }
        hits.add(1);
        return kept.response();
    }

    /** Returns the number of writes so far. Pass it to {@link #add}. */
    synchronized long writes() {
        return writes;
    }

    /**
     * Adds the response to a request that was sent when there were this many writes. Ignores it if there were more
     * since, because it may be older than those.
     */
    synchronized void add(Key key, Bytes response, long writesBefore) {
        if (writes == writesBefore
                && response.length() + 2L * key.request().getSerializedSize() <= RESPONSE_BYTES_MAX) {
            responses.put(key, new Kept(response, ticker.nanos()));
        }
    }

    /** Removes all responses with keys of the span, after they were written. */
    synchronized void remove(KeyRange written) {
        writes++;
        responses.keySet().removeIf(key -> key.keys().overlaps(written));
    }

    /** Removes all responses, after permissions were changed. */
    synchronized void clear() {
        writes++;
        responses.clear();
    }

    /** Removes the responses from revisions that were compacted. */
    synchronized void compacted(long revision) {
        responses
                .keySet()
                .removeIf(
                        key -> key.request().getRevision() > 0 && key.request().getRevision() < revision);
    }
}
