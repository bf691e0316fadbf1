// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.itests.wire.FuzzTarget;

/** A block of the index hint. A start falls back to the store only after the documented exception. */
public final class HintTarget implements FuzzTarget {
    @Override
    public void run(byte[] input) {
        try {
            IndexHint.read(Bytes.wrap(input), (entry, lease) -> entry.last());
        } catch (WireFormatException e) {
            // refused
        }
    }

    @Override
    public long allowedBytes(byte[] input) {
        // Each key can repeat the previous one.
        return (64 << 10) + 256L * input.length + (long) input.length * input.length;
    }

    @Override
    public List<byte[]> seeds() {
        var block = new WireWriter(64);
        var previous = Bytes.EMPTY;
        long revision = 2;
        for (var key : List.of(Bytes.utf8("key/a"), Bytes.utf8("key/b"))) {
            IndexHint.writeKey(block, previous, key);
            var first = KeyState.of(key.toByteArray(), revision, 0, false, 10, revision, 1);
            IndexHint.writeChange(block, first);
            IndexHint.writeChange(block, first.put(revision + 1, 0, true, 20));
            IndexHint.writeLease(block, 7);
            previous = key;
            revision += 2;
        }
        return List.of(block.toBytes().toByteArray());
    }
}
