// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.util.List;
import org.kvorum.api.kv.KvEvent;

/** The changes of one revision. */
record Change(long revision, List<KvEvent> events) {
    /** Estimates the memory that it keeps alive. */
    long bytes() {
        long bytes = 64;
        for (int i = 0; i < events.size(); i++) {
            bytes += events.get(i).heapBytes();
        }
        return bytes;
    }
}
