// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.ArrayList;
import java.util.List;
import org.kvorum.api.kv.PrefixSize;
import org.kvorum.api.storage.Backend;
import org.kvorum.spi.storage.Bucket;

/**
 * Draws a sample of the keys in which each one stands for the bytes of its neighbours, too.
 *
 * <p>The index knows the size of current values only. So it guesses that the older values of a key are as large, and
 * picks keys at equal distances of guessed bytes. For these it reads some older records, and corrects the guess.
 */
final class SizeSampler implements IndexNode.Visitor {
    /** The number of picks, and so the limit for the sampled keys and for the records that are read. */
    private static final int PICKS = 512;

    private static final int READS_PER_KEY_MAX = 8;

    /** The guess for an older value if the current one is smaller, or deleted. */
    private static final int OLD_BYTES_MIN = 256;

    private final Backend backend;
    private final long distance;
    private final List<PrefixSize> sample = new ArrayList<>();
    private long sinceLastPick;

    private SizeSampler(Backend backend, long distance) {
        this.backend = backend;
        this.distance = distance;
    }

    /** Returns whole keys, in their order. Blocks. */
    static List<PrefixSize> sample(IndexNode root, Backend backend) {
        var total = new long[1];
        root.walk(null, null, false, entry -> {
            total[0] += guess(entry);
            return true;
        });
        var sampler = new SizeSampler(backend, total[0] / PICKS + 1);
        root.walk(null, null, false, sampler);
        return sampler.sample;
    }

    private static long guess(KeyEntry entry) {
        long live = entry.liveBytes();
        return live + entry.oldPuts() * Math.max(live, OLD_BYTES_MIN);
    }

    @Override
    public boolean visit(KeyEntry entry) {
        long guess = guess(entry);
        sinceLastPick += guess;
        long picks = sinceLastPick / distance;
        if (0 < picks) {
            sinceLastPick %= distance;
            double weight = (double) picks * distance / guess;
            long old = oldBytes(entry, picks);
            sample.add(new PrefixSize(
                    entry.keyBytes(), Math.round(weight * (entry.liveBytes() + old)), Math.round(weight * old)));
        }
        return true;
    }

    private long oldBytes(KeyEntry history, long picks) {
        long puts = history.oldPuts();
        long reads = Math.min(Math.min(picks, READS_PER_KEY_MAX), puts);
        long bytes = 0;
        for (int i = 0; i < reads; i++) {
            var put = history.oldPut((int) ((2 * i + 1) * puts / (2 * reads)));
            var record = backend.get(Bucket.KEY, RevisionKey.encode(put.mod(), put.sub(), false));
            // A compaction may have deleted it meanwhile.
            bytes += record == null ? 0 : record.length();
        }
        return reads == 0 ? 0 : bytes * puts / reads;
    }
}
