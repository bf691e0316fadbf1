// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import java.util.ArrayList;
import java.util.List;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.MemberHealth.Quality;

/** The link between two members. */
record MemberLink(MemberState one, MemberState other, Quality quality, long roundTripMillis) {
    /** Returns each link once, in the order of the members. */
    static List<MemberLink> all(List<MemberState> members, ClusterHealth health) {
        var links = new ArrayList<MemberLink>();
        for (int i = 0; i < members.size(); i++) {
            for (var other : members.subList(i + 1, members.size())) {
                var link = health.link(members.get(i).id(), other.id());
                links.add(new MemberLink(members.get(i), other, link.quality(), link.roundTripMillis()));
            }
        }
        return links;
    }

    boolean endsAt(long id) {
        return one.id() == id || other.id() == id;
    }

    /** Returns whether it is faulty, and no fault of a member explains that. */
    boolean isAtFault() {
        return quality.isFaulty() && respondsToProbes(one) && respondsToProbes(other);
    }

    private static boolean respondsToProbes(MemberState member) {
        return switch (member.condition()) {
            case HEALTHY, CONNECTED, LEADERLESS, CUT_OFF, LAGGING -> true;
            case STALLED, CORRUPT, WAITING, REPAIRING, BACKOFF, FAILING, BLOCKED, DOWN -> false;
        };
    }
}
