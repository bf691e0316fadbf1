// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.doctor;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.MemberFault;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.command.AlarmRequest;
import org.kvorum.proto.etcdserverpb.AlarmType;
import org.kvorum.proto.etcdserverpb.MemberListResponse;
import org.kvorum.proto.etcdserverpb.StatusResponse;

/** Converts the responses of etcd's methods to facts. */
final class Statuses {
    /** An alarm among the errors of a status, in the text format of protobuf. */
    private static final Pattern ALARM = Pattern.compile("(?:memberID:(\\d+)\\s+)?alarm:(NONE|NOSPACE|CORRUPT)\\s*");

    private Statuses() {}

    /**
     * Returns the status of a member.
     *
     * @param quotaBytes for etcd 3.5, whose status has none
     */
    static MemberStatus of(StatusResponse status, long quotaBytes) {
        var header = status.getHeader();
        return new MemberStatus(
                header.getMemberId(),
                header.getClusterId(),
                status.getRaftTerm(),
                status.getLeader(),
                status.getIsLearner(),
                status.getRaftIndex(),
                status.getRaftAppliedIndex(),
                header.getRevision(),
                "",
                status.getStorageVersion(),
                status.getDbSize(),
                status.getDbSizeInUse(),
                status.getDbSizeQuota() == 0 ? quotaBytes : status.getDbSizeQuota(),
                alarms(status),
                MemberStatus.DEFAULT_PRIORITY);
    }

    /** The method for alarms needs a quorum; the status does not. */
    private static List<AlarmRequest> alarms(StatusResponse status) {
        return status.getErrorsList().stream()
                .map(ALARM::matcher)
                .filter(Matcher::matches)
                .map(alarm -> new AlarmRequest(
                        0,
                        Long.parseUnsignedLong(Objects.requireNonNullElse(alarm.group(1), "0")),
                        AlarmType.valueOf(alarm.group(2)).getNumber()))
                .toList();
    }

    /** Returns the first error that is neither an alarm nor the lack of a leader. */
    static Optional<MemberFault> fault(StatusResponse status) {
        return status.getErrorsList().stream()
                .filter(error -> !ALARM.matcher(error).matches() && !error.equals(ErrorCode.NO_LEADER.text()))
                .findFirst()
                .map(error -> new MemberFault(false, error));
    }

    static List<MemberInfo> members(MemberListResponse list) {
        return list.getMembersList().stream()
                .map(member -> new MemberInfo(
                        member.getID(),
                        member.getName(),
                        member.getPeerURLsList(),
                        member.getClientURLsList(),
                        member.getIsLearner()))
                .toList();
    }
}
