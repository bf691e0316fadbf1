// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.ErrorCode;
import org.osgi.annotation.versioning.ProviderType;

/** The result of a compaction request. */
@ProviderType
public sealed interface CompactResult {
    /**
     * Revisions below the requested one are no longer readable.
     *
     * @param revision the store's revision
     * @param removed completes when the records are deleted and the deletion is committed
     */
    record Accepted(long revision, CompletableFuture<Void> removed) implements CompactResult {}

    /** The revision was compacted before, or lies in the future; nothing changed. */
    record Refused(ErrorCode error) implements CompactResult {}
}
