// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.nio.ByteBuffer;

/** Receives the encoded pairs of several rows, in any order. */
interface PairReceiver {
    /**
     * Receives one pair.
     *
     * @param index of its row
     * @param pair only valid during this call
     */
    void accept(int index, ByteBuffer pair);
}
