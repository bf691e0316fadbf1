// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.gateway;

import java.io.InputStream;
import java.util.Iterator;
import org.kvorum.bytes.Bytes;

/** Reads the parts of a long message as one stream. */
final class PartsInput extends InputStream {
    private final Iterator<Bytes> parts;
    private Bytes part = Bytes.EMPTY;

    PartsInput(Iterator<Bytes> parts) {
        this.parts = parts;
    }

    @Override
    public int read() {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        while (part.isEmpty()) {
            if (!parts.hasNext()) {
                return -1;
            }
            part = parts.next();
        }
        int count = Math.min(length, part.length());
        System.arraycopy(part.backingArray(), part.backingOffset(), target, offset, count);
        part = part.slice(count, part.length());
        return count;
    }
}
