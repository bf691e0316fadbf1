// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.sim;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The content of a file in sectors: as processes see it, and as it is on the disk. Missing sectors are zero; sector
 * arrays are immutable.
 */
final class SectorFile {
    static final int SECTOR_BYTES = 512;

    private static final byte[] ZEROS = new byte[SECTOR_BYTES];

    private final TreeMap<Long, byte[]> seen = new TreeMap<>();
    private final Map<Long, byte[]> durable = new HashMap<>();
    /** The sectors that may differ between both; sorted, so that each run of a seed is the same. */
    private final Set<Long> dirty = new TreeSet<>();

    /** The sectors that a failed sync has dropped: processes still see them, but no later sync writes them. */
    private final Set<Long> abandoned = new TreeSet<>();

    private long size;
    private long durableSize;

    long size() {
        return size;
    }

    /** Returns the number of allocated sectors. */
    int allocated() {
        return seen.size();
    }

    int read(ByteBuffer target, long position) {
        if (position >= size) {
            return -1;
        }
        int count = (int) Math.min(target.remaining(), size - position);
        int rest = count;
        long at = position;
        while (rest > 0) {
            int from = (int) (at % SECTOR_BYTES);
            int length = Math.min(rest, SECTOR_BYTES - from);
            target.put(seen.getOrDefault(at / SECTOR_BYTES, ZEROS), from, length);
            at += length;
            rest -= length;
        }
        return count;
    }

    /** Writes until the buffer is empty or the limit of new sectors is reached. */
    void write(ByteBuffer source, long position, long newSectorsMax) {
        long left = newSectorsMax;
        long at = position;
        while (source.hasRemaining()) {
            long number = at / SECTOR_BYTES;
            var old = seen.get(number);
            if (old == null && left-- == 0) {
                return;
            }
            int from = (int) (at % SECTOR_BYTES);
            int length = Math.min(source.remaining(), SECTOR_BYTES - from);
            var sector = old == null ? new byte[SECTOR_BYTES] : old.clone();
            source.get(sector, from, length);
            seen.put(number, sector);
            dirty.add(number);
            at += length;
            size = Math.max(size, at);
        }
    }

    void resize(long newSize) {
        if (newSize < size) {
            long keep = newSize / SECTOR_BYTES;
            int rest = (int) (newSize % SECTOR_BYTES);
            var boundary = rest == 0 ? null : seen.get(keep);
            var gone = seen.tailMap(keep);
            dirty.addAll(gone.keySet());
            gone.clear();
            if (boundary != null) {
                var cut = new byte[SECTOR_BYTES];
                System.arraycopy(boundary, 0, cut, 0, rest);
                seen.put(keep, cut);
            }
        }
        size = newSize;
    }

    void sync() {
        for (long number : dirty) {
            settle(number, true);
        }
        abandoned.removeAll(dirty);
        dirty.clear();
        durableSize = size;
    }

    /** Writes none of the changed sectors, or some. A truncation stays pending: the file system's journal has it. */
    void failSync(RandomGenerator random) {
        boolean allLost = random.nextBoolean();
        for (long number : dirty) {
            if (!seen.containsKey(number)) {
                continue;
            }
            if (allLost || random.nextBoolean()) {
                abandoned.add(number);
            } else {
                settle(number, true);
                abandoned.remove(number);
            }
        }
        dirty.removeIf(seen::containsKey);
    }

    /** Shows the sectors that a failed sync has dropped as they are on the disk. */
    void evict() {
        abandoned.removeAll(dirty);
        abandoned.forEach(number -> settle(number, false));
        abandoned.clear();
        seen.tailMap((size + SECTOR_BYTES - 1) / SECTOR_BYTES).clear();
    }

    /** Loses all unsynced data, or a random part of it: each sector separately, and the size. */
    void crash(RandomGenerator random) {
        evict();
        boolean allLost = random.nextInt(4) == 0;
        for (long number : dirty) {
            settle(number, !allLost && random.nextBoolean());
        }
        dirty.clear();
        if (allLost || random.nextBoolean()) {
            resize(durableSize);
            dirty.clear();
        }
        seen.entrySet().removeIf(sector -> sector.getKey() * SECTOR_BYTES >= size);
        durable.clear();
        durable.putAll(seen);
        durableSize = size;
    }

    /** Makes a sector equal in both views. */
    private void settle(long number, boolean asSeen) {
        if (asSeen) {
            put(durable, number, seen.get(number));
        } else {
            put(seen, number, durable.get(number));
        }
    }

    private static void put(Map<Long, byte[]> sectors, long number, byte @Nullable [] sector) {
        if (sector == null) {
            sectors.remove(number);
        } else {
            sectors.put(number, sector);
        }
    }
}
