// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import org.kvorum.bytes.Bytes;

/**
 * The keys under which the backend has the records of some rows, in ascending order. All keys share one array, because
 * a read may have thousands.
 */
final class RecordKeys extends AbstractList<Bytes> implements RandomAccess {
    private static final int LENGTH = RevisionKey.LENGTH;

    // in the order of the rows
    private final long[] revisions;
    private final int[] subs;
    private final byte[] encoded;

    /** The index of the row of each key. */
    private final int[] order;

    RecordKeys(List<KeyState> rows) {
        int size = rows.size();
        revisions = new long[size];
        subs = new int[size];
        encoded = new byte[Math.multiplyExact(size, LENGTH)];
        order = new int[size];
        for (int i = 0; i < size; i++) {
            var row = rows.get(i);
            revisions[i] = row.mod();
            subs[i] = row.sub();
            RevisionKey.write(row.mod(), row.sub(), encoded, i * LENGTH);
            order[i] = i;
        }
        sort(0, size, new int[size / 2]);
    }

    /**
     * A merge sort, which is fast if the keys were written in their order. The JDK could sort the indexes by their rows
     * only as objects.
     */
    private void sort(int from, int to, int[] left) {
        int half = (to - from) / 2;
        if (half == 0) {
            return;
        }
        int right = from + half;
        sort(from, right, left);
        sort(right, to, left);
        if (isOlder(order[right - 1], order[right])) {
            return;
        }
        System.arraycopy(order, from, left, 0, half);
        for (int taken = 0, at = from; taken < half; at++) {
            order[at] = right < to && isOlder(order[right], left[taken]) ? order[right++] : left[taken++];
        }
    }

    private boolean isOlder(int row, int other) {
        return revisions[row] == revisions[other] ? subs[row] < subs[other] : revisions[row] < revisions[other];
    }

    /** Returns the index of the row to which the key at this index belongs. */
    int row(int index) {
        return order[index];
    }

    @Override
    public Bytes get(int index) {
        return Bytes.wrap(encoded, order[index] * LENGTH, LENGTH);
    }

    @Override
    public int size() {
        return order.length;
    }
}
