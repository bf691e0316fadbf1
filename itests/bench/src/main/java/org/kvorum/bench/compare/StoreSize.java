// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.util.Locale;

/** The data of the operations on a store. */
public enum StoreSize {
    TINY(1_000, 4_000),
    SMALL(20_000, 4_000),
    LARGE(200_000, 4_000),
    MANY(2_000_000, 100);

    final int keys;
    final int valueBytes;

    StoreSize(int keys, int valueBytes) {
        this.keys = keys;
        this.valueBytes = valueBytes;
    }

    String title() {
        return name().toLowerCase(Locale.ROOT) + " store";
    }
}
