// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.fake;

import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.List;
import org.kvorum.api.kv.StoredPairs;
import org.kvorum.bytes.Bytes;

/** Stored pairs that are in memory. */
public final class FakePairs extends AbstractList<Bytes> implements StoredPairs {
    private final List<Bytes> pairs;
    private final Runnable release;

    /** Creates the list, with the action that releases it. */
    public FakePairs(List<Bytes> pairs, Runnable release) {
        this.pairs = pairs;
        this.release = release;
    }

    @Override
    public int size() {
        return pairs.size();
    }

    @Override
    public Bytes get(int index) {
        return pairs.get(index);
    }

    @Override
    public int length(int index) {
        return get(index).length();
    }

    @Override
    public void copyTo(int from, int to, ByteBuffer target, int[] positions) {
        for (int i = from; i < to; i++) {
            target.put(positions[i - from], get(i).toByteArray());
        }
    }

    @Override
    public StoredPairs first(long bytesMax) {
        int count = 1;
        for (long bytes = length(0); count < size() && bytes + length(count) <= bytesMax; count++) {
            bytes += length(count);
        }
        return count == size() ? this : new FakePairs(pairs.subList(0, count), () -> {});
    }

    @Override
    public StoredPairs from(int index) {
        return new FakePairs(pairs.subList(index, size()), release);
    }

    @Override
    public void release() {
        release.run();
    }
}
