// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.kvorum.api.member.MemberInfo;

/**
 * Decides whether a member writes the backup. The leader always does. Another member takes over when the target shows
 * that nobody writes, and returns to standby when it sees the chunks of a better writer. Two writers at a time only
 * waste some work. Pure.
 *
 * @param self the id of this member
 * @param leader the id of the leader; 0 if none is known
 * @param others the members whose chunks have appeared since the last poll
 * @param lagNanos how long the oldest entry has waited that the target lacks
 */
record WriterPolicy(long self, long leader, Set<Long> others, long lagNanos) {
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

    /**
     * Returns how many polls a writer waits before it begins a timeline, so that the voters rarely begin one each after
     * a gap. A learner comes later than they, and would have seen theirs.
     */
    static int place(long self, long leader, List<MemberInfo> members) {
        return members.stream()
                        .filter(member -> !member.learner() && member.id() != leader)
                        .map(MemberInfo::id)
                        .toList()
                        .indexOf(self)
                + 1;
    }

    boolean writes(boolean wrote, BackupOptions options) {
        if (self == leader) {
            return true;
        }
        if (wrote) {
            return others.stream().noneMatch(other -> other == leader || Long.compareUnsigned(other, self) < 0);
        }
        return others.isEmpty() && 2 * options.logInterval().toNanos() + TIMEOUT_NANOS <= lagNanos;
    }
}
