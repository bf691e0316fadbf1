// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.function.Consumer;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.offline.OfflineMaintenance;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.settings.MemberSettings;
import org.osgi.annotation.versioning.ProviderType;

/** Starts members without an OSGi framework. Several members in one process are independent. Thread-safe. */
@ProviderType
public interface MemberFactory {
    /**
     * Starts a member on its data directory. Without a log there, the member bootstraps or joins a cluster, according
     * to its settings. Blocks while it reads the disk and, at the first start, while it queries the other initial
     * members.
     *
     * @param parts the parts of the member; used only during this call
     * @param failure called once if the member fails after its start or is removed from its cluster. It no longer
     *     serves then: close it, or restart it after a {@link RestartException}, but not on the calling thread
     * @return the member. Close it even if it could not start; its future has the reason
     */
    StartedMember start(MemberSettings settings, PartSource parts, Consumer<Throwable> failure);

    /**
     * Returns the tools for the files of members that do not run.
     *
     * @param parts as for a member
     */
    OfflineTools offline(PartSource parts);

    /**
     * Returns the maintenance of members that do not run.
     *
     * @param parts as for a member
     */
    OfflineMaintenance offlineMaintenance(PartSource parts);
}
