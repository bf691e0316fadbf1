// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import java.util.Arrays;
import org.kvorum.frames.FrameInput;
import org.kvorum.frames.HeaderDecoder;
import org.kvorum.frames.Http2Error;

/**
 * Decodes the heads of the requests of one connection.
 *
 * <p>A client usually sends the same few bytes for each call of a method. They have the same meaning until the HPACK
 * table changes, so their results are cached.
 */
final class HeaderReader {
    private static final int CACHED_BYTES_MAX = 64;
    private static final int CACHED_MAX = 4;

    private final HeaderDecoder decoder;
    private final byte[][] blocks = new byte[CACHED_MAX][];
    private final RequestHead[] heads = new RequestHead[CACHED_MAX];
    private int cached;

    /** Creates a reader that rejects requests whose headers are larger. */
    HeaderReader(int headBytesMax) {
        decoder = new HeaderDecoder(headBytesMax);
    }

    /**
     * Decodes the next {@code length} bytes of the input.
     *
     * @throws Http2Error if they are invalid; the reader is unusable then
     */
    RequestHead read(FrameInput in, int length) throws Http2Error {
        int start = in.position();
        for (int i = 0; i < cached; i++) {
            if (equal(in, length, blocks[i])) {
                in.position(start + length);
                return heads[i];
            }
        }
        int before = decoder.changes();
        var head = new RequestHead(decoder.read(in, length));
        if (decoder.changes() != before) {
            cached = 0;
        } else if (length <= CACHED_BYTES_MAX && cached < CACHED_MAX) {
            blocks[cached] = Arrays.copyOfRange(in.array(), start, start + length);
            heads[cached++] = head;
        }
        return head;
    }

    private static boolean equal(FrameInput in, int length, byte[] block) {
        if (length != block.length) {
            return false;
        }
        int start = in.position();
        for (int i = 0; i < length; i++) {
            if ((byte) in.u8(start + i) != block[i]) {
                return false;
            }
        }
        return true;
    }
}
