// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The changes of one revision. They stay in the store and are read one at a time, so a revision of any size needs
 * little memory.
 *
 * <p>Thread-safe; reading blocks. As for {@link StoredPairs}, a compaction waits for {@link #close()}, but only for a
 * limited time. After that, reading causes a {@link CompactedException}.
 */
@ProviderType
public interface StoredRevision extends AutoCloseable {
    /** Receives changes. */
    @ConsumerType
    interface Visitor {
        /** Receives a change and its position in the revision. Returns whether to continue. */
        boolean visit(int position, KvEvent event);
    }

    /**
     * Visits the changes at the positions from {@code from} to before {@code to}, in order.
     *
     * @return the position for which the visitor has returned {@code false}, otherwise {@code to}
     */
    int read(int from, int to, Visitor visitor);

    /**
     * Returns the encoded pair of a key before the revision; {@code null} if there was none, or if it was already
     * compacted when this object was opened.
     */
    @Nullable
    Bytes previous(Bytes key);

    /** Allows compactions to delete the changes. Idempotent. */
    @Override
    void close();
}
