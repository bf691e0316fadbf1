// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.storage;

import java.nio.file.Path;

/**
 * The settings for opening a store.
 *
 * @param directory the directory, which contains only this store
 * @param cacheBytesMax the maximum memory for its cache, in bytes of the heap; a batch or a value may be larger
 * @param nativeBytesMax the maximum memory outside of the heap, for the caches and buffers of a native library
 * @param fsync whether writes are forced to disk; {@code false} only with {@code --unsafe-no-fsync}. A durable engine
 *     then omits only the fsync, and still has all batches after it is closed and opened again
 */
public record StoreOptions(Path directory, long cacheBytesMax, long nativeBytesMax, boolean fsync) {
    /** Creates settings with the same limit in the heap and outside of it. */
    public StoreOptions(Path directory, long cacheBytesMax, boolean fsync) {
        this(directory, cacheBytesMax, cacheBytesMax, fsync);
    }
}
