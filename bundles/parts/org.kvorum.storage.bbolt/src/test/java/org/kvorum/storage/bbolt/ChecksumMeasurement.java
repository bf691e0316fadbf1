// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Castagnoli;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;

/**
 * Measures the CPU time of the checksums of pages, beside that of the engine's reads and writes; to be started by hand.
 * Argument: an empty directory.
 */
final class ChecksumMeasurement {
    private static final int RECORDS = 200_000;
    private static final int BATCH = 1000;
    private static final int ROUNDS = 5;

    /** The used part of a full page. */
    private static final int CHECKED_BYTES = Layout.PAGE_BYTES * 9 / 10;

    private ChecksumMeasurement() {}

    public static void main(String[] args) {
        var engine = new BboltEngine().on(new SystemEnvironment().disk());
        var value = Bytes.wrap(new byte[256]);
        var random = new Random(1);
        try (var store = engine.open(new StoreOptions(Path.of(args[0]), 64 << 20, false))) {
            var next = new AtomicLong();
            double batch = nanos(RECORDS / BATCH / ROUNDS, () -> {
                var writes = new WriteBatch();
                for (int i = 0; i < BATCH; i++) {
                    writes.put(Bucket.KEY, Bytes.bigEndian(next.getAndIncrement()), value);
                }
                store.write(writes);
            });
            double read;
            try (var view = store.view()) {
                read = nanos(
                        RECORDS,
                        () -> Objects.requireNonNull(view.get(Bucket.KEY, Bytes.bigEndian(random.nextInt(RECORDS)))));
            }
            var page = new byte[CHECKED_BYTES];
            // Each result changes the page, so that the compiler cannot drop the work.
            double checksum = nanos(RECORDS, () -> page[0] = (byte) Castagnoli.update(0, page, 0, page.length));
            double pagesPerPut = (double) store.diskBytes() / Layout.PAGE_BYTES / RECORDS;
            System.out.printf(
                    Locale.ROOT, "put:  %.0f ns, of which checksums %.0f ns%n", batch / BATCH, checksum * pagesPerPut);
            System.out.printf(Locale.ROOT, "read: %.0f ns, of which checksums %.0f ns%n", read, checksum);
        }
    }

    /** Returns the CPU time of one run in the best round. */
    private static double nanos(int runs, Runnable task) {
        var threads = ManagementFactory.getThreadMXBean();
        long best = Long.MAX_VALUE;
        for (int round = 0; round < ROUNDS; round++) {
            long start = threads.getCurrentThreadCpuTime();
            for (int i = 0; i < runs; i++) {
                task.run();
            }
            best = Math.min(best, threads.getCurrentThreadCpuTime() - start);
        }
        return (double) best / runs;
    }
}
