// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

import java.util.List;
import org.kvorum.api.member.MemberInfo;
import org.osgi.annotation.versioning.ProviderType;

/** The leader's response to a request to promote a learner. */
@ProviderType
public sealed interface PromoteReply {
    /** The learner is a voter now; these are the members. */
    record Promoted(List<MemberInfo> members) implements PromoteReply {
        public Promoted {
            members = List.copyOf(members);
        }
    }

    /** There is no such member. */
    record NoSuchMember() implements PromoteReply {}

    /** The member is not a learner, or it is not in sync with the leader; the reason is etcd's text. */
    record NotReady(String reason) implements PromoteReply {}

    /** The promotion failed for another reason. */
    record Failed() implements PromoteReply {}
}
