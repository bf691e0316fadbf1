// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A consistent snapshot of the database, read from its beginning to its end. Called on a loop of the transport that may
 * block.
 */
@ConsumerType
public interface DatabaseSource extends AutoCloseable {
    /** Returns the exact number of bytes. */
    long sizeBytes();

    /** Reads the next bytes; returns their number, at least 1, or -1 at the end. */
    int read(ByteBuffer target) throws IOException;

    /** Goes back to the beginning, after a transfer has broken. The same bytes are then read again. */
    void rewind();

    /** Releases the snapshot. Called exactly once, also after a failure. */
    @Override
    void close();
}
