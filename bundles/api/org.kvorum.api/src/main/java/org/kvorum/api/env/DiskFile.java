// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.env;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ProviderType;

/** An open file. One thread at a time may change it; others may read it meanwhile. Interrupts have no effect. */
@ProviderType
public interface DiskFile extends Closeable {
    /**
     * Reads into the buffer from the position of the file; returns the number of bytes read, -1 at the end of the file.
     */
    int read(ByteBuffer target, long position) throws IOException;

    /** Writes all that remains in the buffer at the position of the file. Durable only after {@link #sync}. */
    void write(ByteBuffer source, long position) throws IOException;

    /** Truncates the file to the size. */
    void truncate(long size) throws IOException;

    /** Returns the size in bytes. */
    long size() throws IOException;

    /**
     * Makes all written data durable (fdatasync: the size too, other metadata not necessarily). Fails if the file is
     * {@linkplain Disk#lock locked}, and another program has put another file at its path.
     */
    void sync() throws IOException;
}
