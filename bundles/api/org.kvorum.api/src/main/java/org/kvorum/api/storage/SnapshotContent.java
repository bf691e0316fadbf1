// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.storage;

import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ProviderType;

/** The bytes of a snapshot file, produced while they are read, in order. Not thread-safe; blocks. */
@ProviderType
public interface SnapshotContent extends AutoCloseable {
    /** Returns the exact number of bytes, before any are read. */
    long sizeBytes();

    /** Reads the next bytes into the buffer; returns their number, at least 1 if there was space, or -1 at the end. */
    int read(ByteBuffer target);

    /** Goes back to the beginning; the same bytes are then read again. Not after {@link #close}. */
    void rewind();

    /** Releases the view. May be called at any time; idempotent. */
    @Override
    void close();
}
