// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.offline;

import java.io.Closeable;
import java.io.IOException;
import org.kvorum.api.kv.KvStore;
import org.kvorum.raft.Entry;
import org.osgi.annotation.versioning.ProviderType;

/** The state machine of a member on a database file, without a clock: no lease expires. Not thread-safe. */
@ProviderType
public interface OfflineState extends Closeable {
    /** Returns the index of the last applied entry; at first, the consistent index in the file. */
    long index();

    /** Returns the revision after the last applied entry. Cheap. */
    long revision();

    /**
     * Applies the entry after {@link #index}, with the code of a running member.
     *
     * @throws IOException if the entry cannot be applied, or the file cannot be written
     */
    void apply(Entry entry) throws IOException;

    /** Returns the keys, for reading only; all entries that were applied before this call are visible. */
    KvStore store();

    /** Makes all applied entries durable in the file, and closes it. */
    @Override
    void close() throws IOException;
}
