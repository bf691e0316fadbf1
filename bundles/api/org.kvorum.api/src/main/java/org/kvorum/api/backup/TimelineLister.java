// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.backup;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.extension.MemberExtension;
import org.osgi.annotation.versioning.ProviderType;

/** Lists the target of a running member's backup. It is a {@link MemberExtension#status} of the backup. */
@ProviderType
@FunctionalInterface
public interface TimelineLister {
    /**
     * Lists the target, like {@link BackupRepository#timelines}. Waits for a running restore or verification. Fails
     * with {@link BackupException}.
     */
    CompletableFuture<List<Timeline>> timelines();
}
