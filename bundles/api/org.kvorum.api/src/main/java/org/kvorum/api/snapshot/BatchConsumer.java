// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.snapshot;

import java.io.IOException;
import org.kvorum.spi.storage.WriteBatch;
import org.osgi.annotation.versioning.ConsumerType;

/** Receives the records of a snapshot file. */
@ConsumerType
@FunctionalInterface
public interface BatchConsumer {
    /**
     * Receives the next batch, which is not empty and belongs to the consumer. Its keys and values share larger arrays.
     *
     * @throws IOException to stop reading
     */
    void accept(WriteBatch batch) throws IOException;
}
