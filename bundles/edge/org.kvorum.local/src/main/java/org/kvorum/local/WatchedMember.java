// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.Watch;
import org.kvorum.api.member.KvorumMember;

/**
 * A member that offers watches.
 *
 * @param watch its watch service
 * @param member its name, empty if it has none
 * @param clusterId its cluster
 */
record WatchedMember(Watch watch, String member, long clusterId) {
    static WatchedMember of(Watch watch, Map<String, ?> properties) {
        var name = properties.get(KvorumMember.NAME);
        var cluster = properties.get(KvClient.CLUSTER_ID) instanceof Number id ? id.longValue() : 0;
        return new WatchedMember(watch, Objects.toString(name, ""), cluster);
    }

    boolean isWanted(Optional<String> wantedMember) {
        return wantedMember.isEmpty() || wantedMember.get().equals(member);
    }

    /** Returns whether a watch of the other member can continue here: both have the same history. */
    boolean continues(WatchedMember other) {
        return clusterId == other.clusterId;
    }

    /** Returns whether this is the other member or its replacement. */
    boolean succeeds(WatchedMember other) {
        return continues(other) || (!member.isEmpty() && member.equals(other.member));
    }
}
