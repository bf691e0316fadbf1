// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import org.kvorum.api.env.Environment;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.concurrent.EventLoop;
import org.osgi.annotation.versioning.ProviderType;

/** Opens stores. */
@ProviderType
public interface KvStoreFactory {
    /** Returns a factory whose stores record their metrics in this registry. The default records none. */
    default KvStoreFactory measuredBy(Metrics metrics, Environment environment) {
        return this;
    }

    /**
     * Opens the store on a backend. Builds the index, reports every attached key to {@code leases}, and continues an
     * interrupted compaction.
     *
     * @param backgroundLoop runs the slices of compactions; may block; the caller owns it and closes it after the store
     */
    KvStore open(Backend backend, KvStore.LeaseBook leases, KvOptions options, EventLoop backgroundLoop);

    /**
     * Raises the revision in a backend on which no store is open, and schedules a compaction of all history before it.
     * Writes the same records as {@code etcdutl snapshot restore --bump-revision --mark-compacted}.
     *
     * @throws IllegalArgumentException if the amount is not positive, or the revision would overflow
     */
    void bumpRevision(Backend backend, long amount);

    /**
     * Saves the index of a backend on which no store is open as a hint, if one is due. Reads all records. If the index
     * needs more than the given heap, or the hint cannot be written, the next start is only slower.
     */
    void saveHint(Backend backend, Hints hints, long indexBytesMax);

    /** Returns the revision in a backend, without building the index. */
    long revision(Backend backend);
}
