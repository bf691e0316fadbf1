// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.settings;

import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.MemoryBudget.Share;

/**
 * Limits how much of the heap the data of all members of the process may use. Above the limit, clients get an error, so
 * that no member runs out of memory.
 */
public record HeapUse(MemoryBudget memory) {
    /** Returns whether there is space for more data. */
    public boolean hasSpace() {
        return bytes() < limit();
    }

    /** Returns whether the data exceeds its limit by less than an eighth of the reserve. */
    public boolean isNearLimit() {
        return bytes() < limit() + marginBytes();
    }

    /** Returns the size that the data has after growing by an eighth of the reserve. */
    public long bytesAfterLittleGrowth() {
        return bytes() + marginBytes();
    }

    private long marginBytes() {
        return memory.bytes(Share.RESERVE) / 8;
    }

    /**
     * Returns whether users, roles, members and alarms of this size may grow. Up to an eighth of the reserve they
     * always may, because operators need them to repair a cluster whose keys fill the heap.
     */
    public boolean hasSpaceForMetadata(long metadataBytes) {
        return metadataBytes < marginBytes() || hasSpace();
    }

    public long bytes() {
        return memory.dataBytes();
    }

    public long limit() {
        return memory.bytes(Share.DATA);
    }

    /** Returns a message for operators: how much the data needs, and how to provide it. */
    public String shortage() {
        return "keys, their revisions, leases, users and roles use " + (bytes() >> 20)
                + " MiB of the heap; their limit is " + (limit() >> 20) + " MiB; " + MemoryBudget.advice(bytes());
    }

    /**
     * Returns the largest key index with which a member can start. It is more than the member accepts from clients,
     * because its heap may have been larger before, and because a snapshot installation needs two indexes.
     */
    static long indexBytesMax(MemoryBudget memory) {
        return memory.heapBytes() - memory.bytes(Share.RESERVE) - memory.heapBytes() / 12;
    }
}
