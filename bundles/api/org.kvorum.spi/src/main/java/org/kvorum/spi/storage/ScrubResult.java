// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.storage;

import org.kvorum.bytes.Bytes;

/**
 * The result of {@link Store#scrub}.
 *
 * @param bytes the number of bytes that were verified
 * @param next the position at which to continue; empty at the end of the bucket
 */
public record ScrubResult(long bytes, Bytes next) {
    /** Reads keys and values of a view, for an engine that verifies what it reads. The position is a key. Blocks. */
    public static ScrubResult byReading(StoreView view, Bucket bucket, Bytes from, long bytesMax) {
        long bytes = 0;
        try (var cursor = view.scan(bucket, from, Bytes.EMPTY)) {
            while (cursor.next()) {
                if (bytesMax <= bytes) {
                    return new ScrubResult(bytes, cursor.key().copy());
                }
                bytes += (long) cursor.key().length() + cursor.value().length();
            }
        }
        return new ScrubResult(bytes, Bytes.EMPTY);
    }
}
