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
        for (int i = 0; i < size; i++) {
            var row = rows.get(i);
            revisions[i] = row.mod();
            subs[i] = row.sub();
            RevisionKey.write(row.mod(), row.sub(), encoded, i * LENGTH);
        }
        order = RowOrder.of(size, this::compare);
    }

    private int compare(int row, int other) {
        return revisions[row] == revisions[other]
                ? Integer.compare(subs[row], subs[other])
                : Long.compare(revisions[row], revisions[other]);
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
