// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.storage;

import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Iterates over records in key order; valid while its view is open.
 *
 * <p>The keys and values that it has returned never change, even after the cursor and its view are closed and the
 * records are overwritten. They may be parts of larger arrays, such as a page of the engine. Use
 * {@link Bytes#compact()} before keeping them for long.
 */
@ConsumerType
public interface StoreCursor extends AutoCloseable {
    /** Moves to the next record; {@code false} at the end, and at every later call. */
    boolean next();

    /** Returns the key of the current record. */
    Bytes key();

    /** Returns the value of the current record. */
    Bytes value();

    @Override
    void close();
}
