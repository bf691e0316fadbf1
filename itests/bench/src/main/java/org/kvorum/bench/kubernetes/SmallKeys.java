// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.load.Exchange;

/** A million keys with values of 100 bytes, for a read whose cost is in the number of keys. One thread at a time. */
public final class SmallKeys {
    private static final String PREFIX = "/small/";
    private static final int KEYS = 1_000_000;
    private static final int VALUE_BYTES = 100;
    private static final int PUTS = 125;
    private static final int TRANSACTIONS = 16;
    private static final int WRITES = 20;
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(10);
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final Link link;
    private final SplittableRandom random = new SplittableRandom(1);

    /** Uses a connection; writes nothing yet. */
    public SmallKeys(Link link) {
        this.link = link;
    }

    /** Writes all keys, in their order. */
    public void fill() throws IOException, InterruptedException {
        for (int key = 0; key < KEYS; ) {
            CompletableFuture<?>[] running = new CompletableFuture<?>[TRANSACTIONS];
            for (int i = 0; i < running.length; i++, key += PUTS) {
                running[i] = put(key, PUTS);
            }
            Exchange.await(CompletableFuture.allOf(running), LIMIT, "writes");
        }
    }

    /** Reads all keys with RangeStream, and overwrites some meanwhile: the same number for each server. */
    public void streamDuringWrites() throws IOException, InterruptedException {
        CompletableFuture<Listing> stream = new Listing(link, PREFIX).byStream();
        for (int i = 0; i < WRITES; i++) {
            Exchange.await(put(random.nextInt(KEYS), 1), LIMIT, "a write");
            Exchange.await(
                    stream.copy().completeOnTimeout(null, WRITE_INTERVAL.toMillis(), TimeUnit.MILLISECONDS),
                    LIMIT,
                    "a stream");
        }
        long keys = Exchange.await(stream, LIMIT, "a stream").keys();
        if (keys != KEYS) {
            throw new IllegalStateException("a stream has " + keys + " keys instead of " + KEYS);
        }
    }

    private CompletableFuture<Void> put(int first, int count) {
        SplittableRandom values = random.split();
        return Exchange.start(
                link,
                Method.TXN,
                out -> {
                    byte[] value = new byte[VALUE_BYTES];
                    for (int key = first; key < first + count; key++) {
                        values.nextBytes(value);
                        Txns.put(out, (PREFIX + (KEYS + key)).getBytes(StandardCharsets.US_ASCII), value, 0);
                    }
                },
                response -> {});
    }
}
