// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;
import java.util.Optional;

/**
 * The result of a membership change.
 *
 * @param member the changed member, empty if it was removed
 * @param members all members after the change, by ascending id (unsigned)
 */
public record MemberChange(Optional<MemberInfo> member, List<MemberInfo> members) {
    public MemberChange {
        members = List.copyOf(members);
    }
}
