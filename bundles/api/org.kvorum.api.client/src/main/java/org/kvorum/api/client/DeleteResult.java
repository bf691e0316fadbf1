// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.util.List;

/**
 * The result of a delete.
 *
 * @param revision the revision that it created; the current one if nothing was deleted
 * @param deleted how many keys were deleted
 * @param previous the deleted entries in key order, if requested
 */
public record DeleteResult(long revision, long deleted, List<KvEntry> previous) implements OpResult {
    public DeleteResult {
        previous = List.copyOf(previous);
    }
}
