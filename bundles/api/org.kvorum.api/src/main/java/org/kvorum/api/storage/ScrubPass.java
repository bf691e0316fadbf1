// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.storage;

import java.io.IOException;
import org.kvorum.spi.storage.CorruptStoreException;
import org.osgi.annotation.versioning.ProviderType;

/**
 * One pass over stored data that reads it from its files and verifies its checksums, in steps. Between two steps it
 * holds no file, view or lock, so it needs no closing. Not thread-safe; the data may be written meanwhile.
 */
@ProviderType
public interface ScrubPass {
    /** Returns about how many bytes the pass reads in all. */
    long sizeBytes();

    /** Returns whether all has been read. */
    boolean isDone();

    /**
     * Verifies the next part. Blocks. Call it only until {@link #isDone}, and not after an exception.
     *
     * @param bytesMax the step ends with the record that reaches this size
     * @return the number of bytes that were verified
     * @throws CorruptStoreException if a store is corrupt
     * @throws IOException if a file cannot be read; a {@code CorruptWalException} if a log is corrupt
     */
    long step(long bytesMax) throws IOException;
}
