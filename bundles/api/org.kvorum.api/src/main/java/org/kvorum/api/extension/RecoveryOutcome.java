// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.extension;

import java.util.List;
import org.kvorum.api.member.MemberInfo;
import org.osgi.annotation.versioning.ProviderType;

/** How a member starts after it has waited. */
@ProviderType
public sealed interface RecoveryOutcome {
    /** From whatever its data directory has now. */
    record Restart() implements RecoveryOutcome {}

    /** As an empty member without a recovery does: it queries the initial members, and bootstraps or joins. */
    record AsConfigured() implements RecoveryOutcome {}

    /**
     * As an initial member.
     *
     * @param term the highest term that another initial member has reached; the member does not vote in it
     * @param clusterId the ID of the new history, on which the initial members have agreed
     */
    record Bootstrap(long term, long clusterId) implements RecoveryOutcome {}

    /** Not at all: the cluster has confirmed that the member was removed, and expects none at its address. */
    record Removed() implements RecoveryOutcome {}

    /** With an empty log, under an id that the cluster lists and that has neither voted nor acknowledged an entry. */
    record Join(long memberId, long clusterId, List<MemberInfo> members) implements RecoveryOutcome {
        public Join {
            members = List.copyOf(members);
        }
    }
}
