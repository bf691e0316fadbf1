// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import static org.kvorum.admin.diagnosis.Finding.Severity.CRITICAL;
import static org.kvorum.admin.diagnosis.Finding.Severity.NOTE;
import static org.kvorum.admin.diagnosis.Finding.Severity.WARNING;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.kvorum.admin.diagnosis.Finding.Topic;
import org.kvorum.api.kv.PrefixSize;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.SpaceStatus;
import org.kvorum.api.member.SpaceStatus.DiskUsage;
import org.kvorum.api.member.SpaceStatus.Limit;
import org.kvorum.command.AlarmRequest;
import org.kvorum.text.HumanSize;
import org.kvorum.text.Json;

/** Finds members that have run out of space, or soon will. */
final class SpaceChecks {
    private static final double QUOTA_SHARE_MAX = 0.8;
    private static final Duration FORECAST_WARNING = Duration.ofDays(1);

    /** Less unused space is not worth a defragmentation. */
    private static final long UNUSED_BYTES_MIN = 100_000_000;

    private static final long WAL_SEGMENT_BYTES = 64_000_000;

    private static final int PREFIXES_MAX = 3;
    private static final String SHRINK = "Delete keys or compact the history, and then run 'defrag'";

    private SpaceChecks() {}

    static List<Finding> of(ClusterMembers roster) {
        var findings = new ArrayList<Finding>();
        var alarmed = roster.alarmed(AlarmRequest.NOSPACE);
        if (!alarmed.isEmpty()) {
            findings.add(new Finding(
                    CRITICAL,
                    Topic.SPACE,
                    "",
                    "The NOSPACE alarm is active for " + roster.names(alarmed.stream())
                            + ": the cluster accepts only reads and deletes.",
                    (hasSpace(roster, alarmed)
                                    ? "There is enough free space now: run 'alarm disarm'."
                                    : "Free some space, and then run 'alarm disarm'.")
                            + " With --auto-repair, the alarm is cleared automatically when there is enough free"
                            + " space."));
        }
        for (var seen : roster.observations()) {
            var name = roster.name(seen.id());
            var space = seen.inspection().map(Inspection::space).orElse(SpaceStatus.UNKNOWN);
            shortage(name, seen.status(), space, alarmed.isEmpty())
                    .or(() -> unused(name, seen.status()))
                    .ifPresent(findings::add);
        }
        return findings;
    }

    /** Only Kvorum members report all limits. A request can be rejected far below the quota, so half must be free. */
    private static boolean hasSpace(ClusterMembers roster, List<Long> alarmed) {
        return roster.observations().stream()
                .filter(seen -> seen.status().dbSizeBytes() < seen.status().quotaBytes() / 2)
                .filter(seen -> seen.inspection()
                        .filter(own ->
                                shortage("", seen.status(), own.space(), false).isEmpty())
                        .isPresent())
                .map(Observation::id)
                .toList()
                .containsAll(alarmed);
    }

    /** Under the alarm, nothing is {@code growing}; a forecast still shows which limit was reached. */
    private static Optional<Finding> shortage(String name, MemberStatus status, SpaceStatus space, boolean growing) {
        var problems = new StringJoiner(" ");
        var limits = EnumSet.noneOf(Limit.class);
        if (status.quotaBytes() > 0 && status.dbSizeBytes() >= QUOTA_SHARE_MAX * status.quotaBytes()) {
            limits.add(Limit.QUOTA);
            problems.add("Its database size is " + HumanSize.of(status.dbSizeBytes()) + ", with a quota of "
                    + HumanSize.of(status.quotaBytes()) + "; " + HumanSize.of(status.dbSizeInUseBytes())
                    + " are in use.");
        }
        for (var forecast : space.forecasts()) {
            // A defragmentation and a received snapshot need space for a second database, and the WAL for its next
            // segment.
            boolean cramped = forecast.limit() == Limit.DISK
                    && forecast.freeBytes() < Math.max(status.dbSizeInUseBytes(), WAL_SEGMENT_BYTES);
            if (cramped || forecast.secondsUntilFull() < FORECAST_WARNING.toSeconds()) {
                limits.add(forecast.limit());
                problems.add(sentence(forecast, growing));
            }
        }
        if (limits.isEmpty()) {
            return Optional.empty();
        }
        var disk = space.disk();
        if (limits.contains(Limit.DISK) && !disk.equals(DiskUsage.UNKNOWN)) {
            problems.add("On that disk, its database uses " + HumanSize.of(disk.databaseBytes()) + ", its WAL "
                    + HumanSize.of(disk.walBytes()) + ", and other files " + HumanSize.of(disk.otherBytes()) + ".");
        }
        var more = limits.stream().map(limit -> enlargement(limit, disk)).collect(Collectors.joining(" and "));
        String advice;
        if (limits.equals(EnumSet.of(Limit.DISK)) && !disk.isDatabaseLarge()) {
            advice = "A smaller database would not help: " + more + ".";
        } else {
            if (!space.prefixes().isEmpty()) {
                problems.add(largest(space.prefixes()));
            }
            advice = (mostlyUnused(status) ? "Run 'defrag' on it" : SHRINK) + "; or " + more + ".";
        }
        return Optional.of(new Finding(WARNING, Topic.SPACE, name, problems.toString(), advice));
    }

    private static String sentence(SpaceStatus.Forecast forecast, boolean growing) {
        var limit = "Its " + forecast.limit().label();
        if (forecast.freeBytes() == 0) {
            return limit + " is full.";
        }
        var left = limit + " has " + HumanSize.of(forecast.freeBytes()) + " left";
        if (!growing || !forecast.fills()) {
            return left + ".";
        }
        var time = Duration.ofSeconds(forecast.secondsUntilFull());
        return left + ", and will be full "
                + (time.toMinutes() == 0 ? "within a minute" : "in " + FindingFormat.time(time)) + ".";
    }

    private static String largest(List<PrefixSize> prefixes) {
        return prefixes.stream()
                .limit(PREFIXES_MAX)
                .map(size -> Json.encode(size.prefix().toStringUtf8()) + " (" + HumanSize.of(size.bytes())
                        + ", of which " + HumanSize.of(size.historyBytes()) + " history)")
                .collect(Collectors.joining(", ", "The largest prefixes: ", "."));
    }

    private static String enlargement(Limit limit, DiskUsage disk) {
        return switch (limit) {
            case QUOTA -> "raise --quota-backend-bytes";
            case HEAP -> "give it more memory";
            case DISK -> String.join(", or ", disk.otherRemedies());
        };
    }

    private static Optional<Finding> unused(String name, MemberStatus status) {
        return mostlyUnused(status) && status.dbSizeBytes() - status.dbSizeInUseBytes() >= UNUSED_BYTES_MIN
                ? Optional.of(new Finding(
                        NOTE,
                        Topic.SPACE,
                        name,
                        "Its database size is " + HumanSize.of(status.dbSizeBytes()) + ", but only "
                                + HumanSize.of(status.dbSizeInUseBytes()) + " are in use.",
                        "Run 'defrag' on it."))
                : Optional.empty();
    }

    private static boolean mostlyUnused(MemberStatus status) {
        return status.dbSizeInUseBytes() < status.dbSizeBytes() / 2;
    }
}
