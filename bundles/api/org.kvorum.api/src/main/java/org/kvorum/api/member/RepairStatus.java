// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;
import java.util.Map;

/**
 * The repairs in a cluster, as a running member knows them.
 *
 * @param enabled whether it has {@code --auto-repair}; otherwise it knows nothing
 * @param reports the last reports by the id in the member list or of the pending replacement, its own included. etcd
 *     members, members without the flag and members that do not respond have none
 * @param quarantined its directories with quarantined data that may have writes which the cluster lacks
 */
public record RepairStatus(boolean enabled, Map<Long, RepairReport> reports, List<String> quarantined) {
    /** The status of a member without {@code --auto-repair}. */
    public static final RepairStatus DISABLED = new RepairStatus(false, Map.of(), List.of());

    public RepairStatus {
        reports = Map.copyOf(reports);

        quarantined = List.copyOf(quarantined);
    }
}
