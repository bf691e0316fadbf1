// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The volatile state of a member, which need not survive a restart.
 *
 * @param leader the leader, 0 if unknown
 * @param role this member's role
 */
public record SoftState(long leader, RaftRole role) {
    /** Written out for the same reason as {@link HardState#equals}. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SoftState that && leader == that.leader && role == that.role;
    }

    @Override
    public int hashCode() {
        return Objects.hash(leader, role.name());
    }
}
