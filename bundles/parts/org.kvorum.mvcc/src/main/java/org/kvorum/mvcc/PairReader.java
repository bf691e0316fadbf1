// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.List;
import org.kvorum.bytes.Bytes;

/** Reads the encoded pairs of rows from the store. */
interface PairReader {
    /** Passes the pair of each row to the receiver. */
    void read(List<KeyState> rows, PairReceiver receiver);

    /** Returns the pairs of the rows, in their order. */
    default Bytes[] readAll(List<KeyState> rows) {
        var pairs = new Bytes[rows.size()];
        read(rows, (index, pair) -> pairs[index] = Bytes.copyOf(pair));
        return pairs;
    }
}
