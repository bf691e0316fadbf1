// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.snapshot;

import java.io.IOException;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.osgi.annotation.versioning.ConsumerType;

/** Receives the buckets and records of a snapshot file, in order. */
@ConsumerType
@FunctionalInterface
public interface RecordVisitor {
    /** Begins a bucket, which may be empty. */
    default void begin(Bucket bucket) {}

    /** Receives a record. Its bytes may be overwritten after the call. */
    void accept(Bucket bucket, Bytes key, Bytes value) throws IOException;
}
