// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;
import org.kvorum.bytes.Bytes;

/** The keys under which the backend has the records of some rows, in ascending order. All keys share one array, because a read may have thousands. */
final class RecordKeys extends AbstractList<Bytes> implements RandomAccess {
    private static final int LENGTH = RevisionKey.LENGTH;

    /** The keys in the order of the rows. */
    private final byte[] encoded;

    /** The index of the row of each key. */
    private final int[] order;

    RecordKeys(List<KeyState> rows) {
        order = new int[rows.size()];
        encoded = new byte[Math.multiplyExact(order.length, LENGTH)];
        var revisions = new long[order.length];
        var subs = new int[order.length];
        boolean ascending = true;
        for (int i = 0; i < order.length; i++) {
            var row = rows.get(i);
            order[i] = i;
            revisions[i] = row.mod();
            subs[i] = row.sub();
            RevisionKey.write(revisions[i], subs[i], encoded, i * LENGTH);
            ascending &= i == 0 || compare(revisions, subs, i - 1, i) < 0;
        }
        if (!ascending) {
            var sorted = new Integer[order.length];
            Arrays.setAll(sorted, i -> i);
            Arrays.sort(sorted, (one, other) -> compare(revisions, subs, one, other));
            Arrays.setAll(order, i -> sorted[i]);
        }
    }

    private static int compare(long[] revisions, int[] subs, int one, int other) {
        int byRevision = Long.compare(revisions[one], revisions[other]);
        return byRevision != 0 ? byRevision : Integer.compare(subs[one], subs[other]);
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
