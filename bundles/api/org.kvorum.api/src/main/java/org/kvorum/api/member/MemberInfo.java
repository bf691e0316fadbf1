// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;

/**
 * A member of the cluster.
 *
 * @param id its id
 * @param name its name, empty until it has started
 * @param peerUrls the peer URLs
 * @param clientUrls the client URLs, empty until it has started
 * @param learner whether it is a learner, which does not vote
 */
public record MemberInfo(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
    public MemberInfo {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }

    /** Returns how many of this many voters are a quorum. */
    public static int quorum(long voters) {
        return (int) (voters / 2 + 1);
    }

    /** Returns the name for messages: the ID in hexadecimal if the member has no name yet. */
    public String label() {
        return name.isEmpty() ? Long.toHexString(id) : name;
    }

    /** Returns the {@link #label()} of the member with this ID, or the ID in hexadecimal if it is not listed. */
    public static String label(List<MemberInfo> members, long id) {
        return members.stream()
                .filter(member -> member.id == id)
                .findFirst()
                .map(member -> member.label())
                .orElse(Long.toHexString(id));
    }
}
