// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A key with more than one change, oldest first, 8 bytes each.
 *
 * <pre>
 *   chunks:   [ header | 4 5 7t 9 12 13 ... ] [ header | 19 20t 21 ]    (7t: deleted at 7, so 9 starts a generation)
 *                                                                 ^end
 * </pre>
 *
 * A change is stored as the difference of its revision from the base of the chunk, and the
 * {@link KeyState#subAndMark()}. Create revision and version follow from the position in the generation; the header has
 * them for the first change of the chunk.
 *
 * <p>The writer appends in place and then moves the end, which readers read first. A deletion, and a put after it,
 * creates a new object with the same chunks, and the old one keeps its end. Compaction creates a new object, too.
 */
final class KeyHistory extends KeyEntry {
    /**
     * The maximum number of changes in a chunk. Short chunks leave little space unused, and long ones need fewer
     * headers.
     */
    static final int CHUNK = 32;

    /**
     * The initial capacity of each chunk after the first. A key with so many changes will get more, and each larger
     * copy prolongs the next garbage collections.
     */
    private static final int LATER_CAPACITY = CHUNK / 4;

    /** The header of a chunk: the revision from which its changes are counted. */
    private static final int BASE = 0;

    /** The create revision of the first change. */
    private static final int CREATE = 1;

    /** The version of the first change. */
    private static final int VERSION = 2;

    /** The index of the first change after the last deletion in the chunk. */
    private static final int GENERATION = 3;

    private static final int HEADER = 4;

    /** A position is the number of the chunk, and in these bits a number of changes in it. */
    private static final int SIZE_BITS = 6;

    private static final int SIZE_MASK = (1 << SIZE_BITS) - 1;

    private static final long FULL_CHUNK_BYTES = ARRAY_HEADER_BYTES + (long) Long.BYTES * (HEADER + CHUNK);

    private final boolean live;
    private long[][] chunks;

    /** The position after the last change, and in the lower half the size of the last value. */
    private volatile long end;

    /** Creates the history of a key that is changed for the second time. */
    KeyHistory(KeyState first, KeyState second) {
        super(first.key());
        this.live = second.isLive();
        this.chunks = new long[][] {chunk(first, 2)};
        append(0, 0, first);
        this.end = append(0, 1, second);
    }

    private KeyHistory(byte[] key, boolean live, long[][] chunks, long end) {
        super(key);
        this.live = live;
        this.chunks = chunks;
        this.end = end;
    }

    @Override
    boolean isLive() {
        return live;
    }

    @Override
    KeyState last() {
        long now = end;
        return state(position(now), (int) now);
    }

    @Override
    @Nullable
    KeyState at(long revision) {
        long now = end;
        int position = newest(revision, position(now));
        if (position == 0) {
            return null;
        }
        var then = state(position, position == position(now) ? (int) now : KeyState.UNKNOWN);
        return then.isLive() ? then : null;
    }

    @Override
    @Nullable
    RevisionKey newest(long revision) {
        int position = newest(revision, position(end));
        if (position == 0) {
            return null;
        }
        var chunk = chunks[position >>> SIZE_BITS];
        int at = (position & SIZE_MASK) - 1;
        return new RevisionKey(mod(chunk, at), KeyState.sub((int) chunk[HEADER + at]), isTombstone(chunk, at));
    }

    @Override
    boolean deletedJustBefore(long revision) {
        int position = newest(revision, position(end));
        int number = position >>> SIZE_BITS;
        int at = (position & SIZE_MASK) - 2;
        if (at < 0 && number > 0) {
            number--;
            at = chunks[number].length - HEADER - 1;
        }
        return at >= 0 && isTombstone(chunks[number], at) && mod(chunks[number], at) == revision;
    }

    @Override
    void forEachChange(long revision, Consumer<KeyState> receiver) {
        long now = end;
        int last = newest(revision, position(now));
        for (int number = 0; number <= last >>> SIZE_BITS; number++) {
            for (int size = 1; size <= size(number, last); size++) {
                int position = number << SIZE_BITS | size;
                receiver.accept(state(position, position == position(now) ? (int) now : KeyState.UNKNOWN));
            }
        }
    }

    @Override
    KeyEntry appended(KeyState change) {
        int position = position(end);
        long after = append(position >>> SIZE_BITS, position & SIZE_MASK, change);
        if (change.isLive() != live) {
            return new KeyHistory(key(), change.isLive(), chunks, after);
        }
        end = after;
        return this;
    }

    @Override
    @Nullable
    KeyEntry compacted(long revision) {
        long now = end;
        int last = position(now);
        int position = newest(revision, last);
        if (position == 0) {
            return this;
        }
        int number = position >>> SIZE_BITS;
        int from = (position & SIZE_MASK) - 1;
        if (isTombstone(chunks[number], from) && mod(chunks[number], from) < revision) {
            if (position == last) {
                return null;
            }
            from++;
            if (from == size(number, last)) {
                number++;
                from = 0;
            }
        }
        if (number == 0 && from == 0) {
            return this;
        }
        int lastNumber = last >>> SIZE_BITS;
        int lastSize = last & SIZE_MASK;
        if (number == lastNumber && from == lastSize - 1) {
            return last();
        }
        var rest = Arrays.copyOfRange(chunks, number, lastNumber + 1);
        rest[0] = withoutFirst(number, from, size(number, last));
        int restSize = number == lastNumber ? lastSize - from : lastSize;
        return new KeyHistory(key(), live, rest, end(lastNumber - number, restSize, (int) now));
    }

    @Override
    long liveBytes() {
        return live ? (long) key().length + (int) end : 0;
    }

    @Override
    long bytes() {
        int number = position(end) >>> SIZE_BITS;
        return super.bytes()
                + ARRAY_HEADER_BYTES
                + ((chunks.length * 4L + 7) & ~7)
                + number * FULL_CHUNK_BYTES
                + ARRAY_HEADER_BYTES
                + (long) Long.BYTES * chunks[number].length;
    }

    @Override
    int oldPuts() {
        int last = position(end);
        int puts = 0;
        for (int number = 0; number <= last >>> SIZE_BITS; number++) {
            for (int at = 0; at < size(number, last); at++) {
                puts += isTombstone(chunks[number], at) ? 0 : 1;
            }
        }
        return live ? puts - 1 : puts;
    }

    @Override
    KeyState oldPut(int index) {
        int last = position(end);
        int puts = 0;
        for (int number = 0; number <= last >>> SIZE_BITS; number++) {
            for (int at = 0; at < size(number, last); at++) {
                if (!isTombstone(chunks[number], at) && puts++ == index) {
                    return state(number << SIZE_BITS | (at + 1), KeyState.UNKNOWN);
                }
            }
        }
        throw new IndexOutOfBoundsException(index);
    }

    /** Adds a change after the given number of changes in a chunk, and returns the new {@link #end}. */
    private long append(int lastNumber, int lastSize, KeyState change) {
        int number = lastNumber;
        int size = lastSize;
        var chunk = chunks[number];
        long since = change.mod() - chunk[BASE];
        if (size == CHUNK || since > Integer.MAX_VALUE || !follows(change, chunk, size)) {
            if (HEADER + size < chunk.length) {
                replace(number, Arrays.copyOf(chunk, HEADER + size));
            }
            number++;
            size = 0;
            since = 0;
            chunk = replace(number, chunk(change, LATER_CAPACITY));
        } else if (HEADER + size == chunk.length) {
            chunk = replace(number, Arrays.copyOf(chunk, HEADER + Math.min(CHUNK, size * 2)));
        }
        chunk[HEADER + size] = since << Integer.SIZE | (change.subAndMark() & 0xffffffffL);
        size++;
        if (!change.isLive()) {
            chunk[GENERATION] = size;
        }
        return end(number, size, change.valueBytes());
    }

    /**
     * Returns whether create revision and version of the change follow from its position. They do unless records are
     * missing in the store.
     */
    private static boolean follows(KeyState change, long[] chunk, int size) {
        if (!change.isLive()) {
            return true;
        }
        int start = (int) chunk[GENERATION];
        if (start == 0) {
            return change.version() == chunk[VERSION] + size && change.create() == chunk[CREATE];
        }
        return change.version() == size - start + 1L
                && change.create() == (start == size ? change.mod() : mod(chunk, start));
    }

    @SuppressWarnings("ReferenceEquality")
    private long[] replace(int number, long[] chunk) {
        var all = number == chunks.length ? Arrays.copyOf(chunks, number * 2) : chunks;
        // fill new arrays before readers can see them
        VarHandle.storeStoreFence();
        all[number] = chunk;
        // Even the same reference would make the collector search this object again.
        if (all != chunks) {
            chunks = all;
        }
        return chunk;
    }

    private static long[] chunk(KeyState first, int room) {
        var chunk = new long[HEADER + room];
        chunk[BASE] = first.mod();
        chunk[CREATE] = first.create();
        chunk[VERSION] = first.version();
        return chunk;
    }

    /** Returns a copy of the chunk that begins with the change at the index. */
    private long[] withoutFirst(int number, int from, int size) {
        var chunk = chunks[number];
        if (from == 0) {
            return chunk;
        }
        var first = state(number << SIZE_BITS | (from + 1), KeyState.UNKNOWN);
        var rest = new long[HEADER + size - from];
        rest[BASE] = chunk[BASE];
        rest[CREATE] = first.create();
        rest[VERSION] = first.version();
        rest[GENERATION] = Math.max(0, chunk[GENERATION] - from);
        System.arraycopy(chunk, HEADER + from, rest, HEADER, size - from);
        return rest;
    }

    /** Returns the position after the last change up to the revision, 0 if there is none. */
    private int newest(long revision, int last) {
        int number = last >>> SIZE_BITS;
        if (mod(chunks[number], (last & SIZE_MASK) - 1) <= revision) {
            return last;
        }
        int low = 0;
        while (low < number) {
            int middle = (low + number + 1) >>> 1;
            if (mod(chunks[middle], 0) <= revision) {
                low = middle;
            } else {
                number = middle - 1;
            }
        }
        var chunk = chunks[number];
        int begin = 0;
        int size = size(number, last);
        while (begin < size) {
            int middle = (begin + size) >>> 1;
            if (mod(chunk, middle) <= revision) {
                begin = middle + 1;
            } else {
                size = middle;
            }
        }
        return begin == 0 ? 0 : number << SIZE_BITS | begin;
    }

    /** Returns the number of changes in the chunk, for a reader who sees the changes up to a position. */
    private int size(int number, int last) {
        return number == last >>> SIZE_BITS ? last & SIZE_MASK : chunks[number].length - HEADER;
    }

    private KeyState state(int position, int valueBytes) {
        var chunk = chunks[position >>> SIZE_BITS];
        int at = (position & SIZE_MASK) - 1;
        int subAndMark = (int) chunk[HEADER + at];
        long mod = mod(chunk, at);
        if (KeyState.isTombstone(subAndMark)) {
            return KeyState.deleted(key(), mod, KeyState.sub(subAndMark));
        }
        int start = (int) chunk[GENERATION];
        if (start > at) {
            // the key was deleted after this change
            start = at;
            while (start > 0 && !isTombstone(chunk, start - 1)) {
                start--;
            }
        }
        return start == 0
                ? KeyState.of(key(), mod, subAndMark, valueBytes, chunk[CREATE], chunk[VERSION] + at)
                : KeyState.of(key(), mod, subAndMark, valueBytes, mod(chunk, start), at - start + 1L);
    }

    private static long mod(long[] chunk, int at) {
        return chunk[BASE] + (chunk[HEADER + at] >>> Integer.SIZE);
    }

    private static boolean isTombstone(long[] chunk, int at) {
        return KeyState.isTombstone((int) chunk[HEADER + at]);
    }

    private static int position(long end) {
        return (int) (end >>> Integer.SIZE);
    }

    private static long end(int number, int size, int valueBytes) {
        return (long) (number << SIZE_BITS | size) << Integer.SIZE | (valueBytes & 0xffffffffL);
    }
}
