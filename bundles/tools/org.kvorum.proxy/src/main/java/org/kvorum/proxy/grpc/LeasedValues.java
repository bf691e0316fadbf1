// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.HeapArrays;
import org.kvorum.concurrent.Ticker;

/** The values that a proxy keeps while it owns their leasing keys. Not thread-safe. */
final class LeasedValues {
    private static final long BYTES_MAX = 32 << 20;
    private static final int KEY_OVERHEAD_BYTES = 200;

    /**
     * After another proxy has written a key, this proxy does not keep it for this time. Otherwise, readers would delay
     * every write.
     */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int PAUSES_MAX = 1_000;

    private final Ticker ticker;
    private long bytes;

    /** The keys that were read through this proxy. */
    private final TreeMap<Bytes, Held> keys = new TreeMap<>();

    /** The time until which a key must not be kept. */
    private final Map<Bytes, Long> pauses = new HashMap<>();

    /** The keys whose leasing key this proxy is deleting, with the number of requests. They must not be kept. */
    private final Map<Bytes, Integer> releasing = new HashMap<>();

    /** The state of a key in this proxy. */
    final class Held {
        /** The revision in which this proxy got the leasing key; 0 if it does not own it. */
        long owned;

        @Nullable
        ClientMetadata reader;

        Bytes response = Bytes.EMPTY;

        /** Running writes. The value is unknown while there are any. */
        int writers;
        /** Changes whenever a value that was read before may be old. */
        long changes;

        /** Keeps the response for a reader, if there is memory for it. */
        void keep(ClientMetadata identity, Bytes reply) {
            boolean fits = bytes - HeapArrays.bytes(response.length()) + HeapArrays.bytes(reply.length()) <= BYTES_MAX;
            bytes -= HeapArrays.bytes(response.length());
            reader = fits ? identity : null;
            response = fits ? reply : Bytes.EMPTY;
            bytes += HeapArrays.bytes(response.length());
        }

        void forget() {
            bytes -= HeapArrays.bytes(response.length());
            reader = null;
            response = Bytes.EMPTY;
            changes++;
        }
    }

    LeasedValues(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Returns the state of a key that is read; {@code null} if the key must not be kept now. */
    @Nullable
    Held forReading(Bytes key) {
        var end = pauses.get(key);
        boolean paused = releasing.containsKey(key) || (end != null && ticker.nanos() - end < 0);
        return paused || (bytes >= BYTES_MAX && !keys.containsKey(key))
                ? null
                : keys.computeIfAbsent(key.compact(), missing -> {
                    bytes += KEY_OVERHEAD_BYTES + HeapArrays.bytes(key.length());
                    return new Held();
                });
    }

    /** Forgets a key, and does not keep it until {@link #released} is called. */
    void releasing(Bytes key) {
        pause(key);
        drop(key);
        releasing.merge(key, 1, Integer::sum);
    }

    void released(Bytes key) {
        releasing.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1);
    }

    void dropAll() {
        List.copyOf(keys.keySet()).forEach(this::drop);
    }

    /** Forgets a key. Its running writes stay known, because they may still use a leasing key that exists. */
    void drop(Bytes key) {
        var held = keys.get(key);
        if (held != null) {
            held.forget();
            held.owned = 0;
            if (held.writers == 0) {
                keys.remove(key);
                bytes -= KEY_OVERHEAD_BYTES + HeapArrays.bytes(key.length());
            }
        }
    }

    /** Does not keep a key for a while. */
    void pause(Bytes key) {
        long now = ticker.nanos();
        if (pauses.size() >= PAUSES_MAX) {
            pauses.values().removeIf(end -> end - now < 0);
        }
        pauses.put(key, now + PAUSE_NANOS);
    }

    List<Held> within(KeyRange span) {
        if (span.isSingle()) {
            var held = keys.get(span.key());
            return held == null ? List.of() : List.of(held);
        }
        if (span.isEmpty()) {
            return List.of();
        }
        return List.copyOf(
                (span.isOpen() ? keys.tailMap(span.key()) : keys.subMap(span.key(), span.rangeEnd())).values());
    }

    /** Returns the revision of the leasing key if the span is one key that this proxy owns, otherwise 0. */
    long owned(KeyRange span) {
        var held = span.isSingle() ? keys.get(span.key()) : null;
        return held == null ? 0 : held.owned;
    }
}
