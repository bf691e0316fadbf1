// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.util.List;
import java.util.Optional;

/**
 * The result of a read.
 *
 * @param revision the current revision of the store at the time of the read, even if an older one was requested
 * @param entries the entries
 * @param more whether the limit left out further entries
 * @param count the number of matching keys, including those beyond the limit
 */
public record GetResult(long revision, List<KvEntry> entries, boolean more, long count) implements OpResult {
    public GetResult {
        entries = List.copyOf(entries);
    }

    /** Returns the first entry, if there is one. */
    public Optional<KvEntry> first() {
        return entries.stream().findFirst();
    }
}
