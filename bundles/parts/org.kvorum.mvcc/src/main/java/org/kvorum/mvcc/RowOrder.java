// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.Arrays;
import java.util.function.IntBinaryOperator;

/** Sorts the indexes of rows, with 6 bytes for each. The JDK could sort them only as objects. */
final class RowOrder {
    private RowOrder() {}

    /** Returns the indexes below {@code size} in the comparator's order. Stable, and fast if they are sorted. */
    static int[] of(int size, IntBinaryOperator comparator) {
        var order = new int[size];
        Arrays.setAll(order, row -> row);
        mergeSort(order, 0, size, new int[size / 2], comparator);
        return order;
    }

    private static void mergeSort(int[] order, int from, int to, int[] left, IntBinaryOperator comparator) {
        int half = (to - from) / 2;
        if (half == 0) {
            return;
        }
        int right = from + half;
        mergeSort(order, from, right, left, comparator);
        mergeSort(order, right, to, left, comparator);
        if (comparator.applyAsInt(order[right - 1], order[right]) <= 0) {
            return;
        }
        System.arraycopy(order, from, left, 0, half);
        for (int taken = 0, at = from; taken < half; at++) {
            order[at] =
                    right < to && comparator.applyAsInt(order[right], left[taken]) < 0 ? order[right++] : left[taken++];
        }
    }
}
