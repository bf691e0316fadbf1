// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import java.util.List;
import org.kvorum.api.member.MemberInfo;

/** The names of members in sentences. */
public final class MemberNames {
    private MemberNames() {}

    /** Returns the name of a member, or its id if it has none yet. */
    public static String of(MemberInfo member) {
        return member.name().isEmpty() ? Long.toHexString(member.id()) : member.name();
    }

    /** Returns the name of a member of the list, or else the id. */
    public static String of(List<MemberInfo> members, long id) {
        return members.stream()
                .filter(member -> member.id() == id)
                .findFirst()
                .map(MemberNames::of)
                .orElse(Long.toHexString(id));
    }
}
