// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport.State;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** Writes to the leader's log when the repair of another member begins and ends. */
final class RepairLog implements MaintenanceTask {
    private static final Logger LOG = LoggerFactory.getLogger(RepairLog.class);

    /** The repairs that were logged, by peer URLs: a replaced member gets a new ID, and at first has no name. */
    private final Map<List<String>, Repair> repairs = new HashMap<>();

    /** The IDs of the last round, by peer URLs. */
    private Map<List<String>, Long> before = Map.of();

    private record Repair(MemberInfo member, long startNanos) {}

    @Override
    public void round(ClusterSample now) {
        var cluster = Objects.requireNonNull(now.reports().get(now.ownId())).cluster();
        var listed = new HashMap<List<String>, Long>();
        for (var member : cluster.pendingReplacements()) {
            listed.put(member.peerUrls(), member.id());
            begin(now, member, "it has left the cluster, and will join with a new ID");
        }
        for (var member : now.members()) {
            listed.put(member.peerUrls(), member.id());
            // a replacement can be faster than a round
            if (before.getOrDefault(member.peerUrls(), member.id()) != member.id()
                    && cluster.replacements().containsKey(member.id())) {
                begin(now, member, "it has joined with a new ID");
            }
            var report = now.reports().get(member.id());
            if (report != null && report.state() == State.REPAIRING) {
                begin(now, member, report.detail());
            } else if (report != null && report.state() == State.HEALTHY) {
                end(now, member, "the member is healthy");
            }
        }
        for (var repair : List.copyOf(repairs.values())) {
            // two rounds, because the two lists are not read at the same instant
            var urls = repair.member().peerUrls();
            if (!listed.containsKey(urls) && !before.containsKey(urls)) {
                end(now, repair.member(), "the member is no longer in the member list");
            }
        }
        before = listed;
    }

    private void begin(ClusterSample now, MemberInfo member, String detail) {
        if (now.isLeader() && repairs.putIfAbsent(member.peerUrls(), new Repair(member, now.nanos())) == null) {
            about(LOG.atWarn(), member, member.label())
                    .addKeyValue("detail", detail)
                    .log("a member is being repaired");
        }
    }

    private void end(ClusterSample now, MemberInfo member, String result) {
        var repair = repairs.remove(member.peerUrls());
        if (repair != null) {
            about(
                            LOG.atInfo(),
                            member,
                            member.name().isEmpty() ? repair.member().label() : member.name())
                    .addKeyValue("result", result)
                    .addKeyValue("took", Duration.ofNanos(now.nanos() - repair.startNanos()))
                    .log("the repair of a member has ended");
        }
    }

    private static LoggingEventBuilder about(LoggingEventBuilder line, MemberInfo member, String name) {
        return line.addKeyValue("member-name", name).addKeyValue("member-id", Long.toHexString(member.id()));
    }
}
