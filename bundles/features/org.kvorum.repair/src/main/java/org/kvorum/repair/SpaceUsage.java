// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.util.List;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.SpaceStatus;
import org.kvorum.api.member.SpaceStatus.Forecast;
import org.kvorum.api.member.SpaceStatus.Limit;
import org.kvorum.command.AlarmRequest;

/**
 * The sizes of a member's data, and their limits, in bytes.
 *
 * @param size the size of the database, with its free pages
 * @param inUse the part of it that holds data
 * @param quota the limit for the size; {@link Long#MAX_VALUE} for none
 * @param diskFree the free space of the disk; {@link Long#MAX_VALUE} if it is unknown
 * @param alarm whether this member has the alarm {@code NOSPACE}
 */
record SpaceUsage(long size, long inUse, long quota, long diskFree, boolean alarm) {
    static SpaceUsage of(MemberStatus status, SpaceStatus space) {
        return new SpaceUsage(
                status.dbSizeBytes(),
                status.dbSizeInUseBytes(),
                status.quotaBytes() < 0 ? Long.MAX_VALUE : status.quotaBytes(),
                space.of(Limit.DISK).map(Forecast::freeBytes).orElse(Long.MAX_VALUE),
                alarmed(status).contains(status.memberId()));
    }

    /** Returns the members that have the alarm {@code NOSPACE}. */
    static List<Long> alarmed(MemberStatus status) {
        return status.alarms().stream()
                .filter(alarm -> alarm.alarm() == AlarmRequest.NOSPACE)
                .map(AlarmRequest::memberId)
                .toList();
    }

    /** Returns the bytes of the free pages, which a defragmentation can reclaim. */
    long unused() {
        return size - inUse;
    }

    /** Returns by how much the database may grow. */
    long left() {
        return quota - size;
    }
}
