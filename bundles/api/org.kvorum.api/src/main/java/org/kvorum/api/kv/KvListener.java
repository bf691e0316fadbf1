// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/** Receives every change, in order. */
@ConsumerType
@FunctionalInterface
public interface KvListener {
    /**
     * Called by {@link KvStore#publish()} on the apply loop, once for each revision, after readers can see it. Must not
     * block.
     *
     * @param revision the revision
     * @param events its changes, in order; empty if they must be read from the store: after a large deletion, or after
     *     {@link KvStore#replaceBy}
     */
    void changed(long revision, List<KvEvent> events);
}
