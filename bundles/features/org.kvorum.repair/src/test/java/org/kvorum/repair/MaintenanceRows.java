// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kvorum.api.member.MaintenanceStatus;
import org.kvorum.api.member.MaintenanceStatus.Defragmentation;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.StepProgress;
import org.kvorum.command.AlarmRequest;

/** Makes situations from the rows of tables. */
final class MaintenanceRows {
    private MaintenanceRows() {}

    /**
     * Returns what a member sees. The members have the ids 1, 2 and so on, and are separated by semicolons. Each is
     * described by words: a state, a step of the defragmentation, or one of the words below.
     */
    static ClusterSample situation(String row) {
        var members = new ArrayList<MemberInfo>();
        var reports = new HashMap<Long, RepairReport>();
        var connected = new HashSet<Long>();
        var alarms = new ArrayList<AlarmRequest>();
        long own = 0;
        long leader = 0;
        long id = 0;
        for (var member : row.split(";", -1)) {
            id++;
            var words = Set.of(member.strip().split(" "));
            own = words.contains("self") ? id : own;
            leader = words.contains("leader") ? id : leader;
            if (words.contains("alarm")) {
                alarms.add(new AlarmRequest(0, id, AlarmRequest.NOSPACE));
            }
            if (!words.contains("removed")) {
                members.add(new MemberInfo(id, "m" + id, List.of(), List.of(), words.contains("learner")));
            }
            if (!words.contains("removed") && !words.contains("down")) {
                connected.add(id);
                if (!words.contains("etcd")) {
                    reports.put(id, report(id, words));
                }
            }
        }
        var status = new MemberStatus(
                own, 1, 1, leader, false, 100, 100, 1, "", "", 0, 0, 0, alarms, MemberStatus.DEFAULT_PRIORITY);
        return new ClusterSample(0, status, members, reports, connected, connected);
    }

    private static RepairReport report(long id, Set<String> words) {
        var maintenance = new MaintenanceStatus(named(Defragmentation.NONE, words), words.contains("room"));
        return new RepairReport(
                id,
                named(RepairReport.State.HEALTHY, words),
                "",
                1,
                false,
                new RepairReport.Data(100, 1, true, 0),
                false,
                false,
                RepairReport.Cluster.of(0),
                maintenance,
                StepProgress.NONE,
                Optional.empty());
    }

    private static <E extends Enum<E>> E named(E usual, Set<String> words) {
        return EnumSet.allOf(usual.getDeclaringClass()).stream()
                .filter(each -> words.contains(each.name()))
                .findFirst()
                .orElse(usual);
    }
}
