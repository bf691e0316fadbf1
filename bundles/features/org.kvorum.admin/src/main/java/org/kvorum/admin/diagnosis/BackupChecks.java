// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import static org.kvorum.admin.diagnosis.Finding.Severity.NOTE;
import static org.kvorum.admin.diagnosis.Finding.Severity.WARNING;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.admin.diagnosis.Finding.Topic;
import org.kvorum.api.member.BackupStatus;

/**
 * Finds what is wrong with the continuous backup. A cluster without one gets no finding.
 *
 * @param members those with {@code --backup-to}
 * @param others the names of the Kvorum members without it
 */
record BackupChecks(List<Reported> members, List<String> others) {
    /** After a leader change, there is briefly no writer. */
    private static final Duration LAG_MAX = Duration.ofSeconds(15);

    /** Enough for a weekly verification. */
    private static final Duration VERIFICATION_AGE_MAX = Duration.ofDays(8);

    /**
     * The response of one member.
     *
     * @param time its clock
     */
    record Reported(String name, Instant time, BackupStatus status) {}

    static BackupChecks of(ClusterMembers roster) {
        var members = new ArrayList<Reported>();
        var others = new ArrayList<String>();
        for (var seen : roster.observations()) {
            seen.inspection().ifPresent(inspection -> {
                if (inspection.backup().target().isEmpty()) {
                    others.add(roster.name(seen.id()));
                } else {
                    members.add(new Reported(roster.name(seen.id()), inspection.time(), inspection.backup()));
                }
            });
        }
        return new BackupChecks(members, others);
    }

    List<Finding> findings() {
        return Stream.of(
                        problems(),
                        lag().stream(),
                        gap().stream(),
                        verification().stream(),
                        targets().or(this::unshared).stream(),
                        missingFlag().stream())
                .flatMap(found -> found)
                .toList();
    }

    /** Returns one sentence about a backup that has a snapshot and needs no attention. */
    Optional<String> summary() {
        if (findings().stream().anyMatch(finding -> finding.severity() != NOTE)) {
            return Optional.empty();
        }
        var verified = age(BackupStatus::lastVerification)
                .map(age -> ", and it was verified " + FindingFormat.time(age) + " ago")
                .orElse("");
        return age(BackupStatus::lastSnapshot)
                .map(age -> "The backup to " + members.get(0).status().target() + " is healthy: its latest snapshot is "
                        + FindingFormat.time(age) + " old" + verified + ".");
    }

    /** A problem that several members have is named once. */
    private Stream<Finding> problems() {
        var names = new LinkedHashMap<String, List<String>>();
        for (var member : members) {
            for (var problem : member.status().problems()) {
                names.computeIfAbsent(problem, _ -> new ArrayList<>()).add(member.name());
            }
        }
        return names.entrySet().stream()
                .map(entry -> new Finding(
                        WARNING,
                        Topic.BACKUP,
                        entry.getValue().size() == 1 ? entry.getValue().get(0) : "",
                        FindingFormat.because(
                                entry.getValue().size() == 1 ? "Backup problem" : "Backup problem on several members",
                                entry.getKey()),
                        "Check that --backup-to is writable and used only by this cluster, and see the log output of "
                                + String.join(", ", entry.getValue())
                                + ". 'kvorumutl backup list' shows the recovery window."));
    }

    /** The lag of a writer without a problem is within its {@code --backup-log-interval}. */
    private Optional<Finding> lag() {
        var writer =
                members.stream().filter(member -> member.status().writing()).findFirst();
        if (writer.filter(member -> member.status().problems().isEmpty()).isPresent()) {
            return Optional.empty();
        }
        var subject = writer.isPresent() ? "The backup" : "No reachable member is writing the backup, which";
        return writer.map(List::of).orElse(members).stream()
                .map(member -> member.status().lag())
                .max(Comparator.naturalOrder())
                .filter(lag -> lag.compareTo(LAG_MAX) > 0)
                .map(lag -> new Finding(
                        WARNING,
                        Topic.BACKUP,
                        "",
                        subject + " is missing the writes of the last " + FindingFormat.time(lag) + ".",
                        "Check the backup target and the members' log output. Until the backup has caught up, take"
                                + " snapshots with 'snapshot save'."));
    }

    /** Only a note: until a snapshot has ended the gap, the member also reports a problem. */
    private Optional<Finding> gap() {
        return members.stream()
                .map(member -> member.status().recentGap())
                .filter(gap -> !gap.isEmpty())
                .findFirst()
                .map(gap -> FindingFormat.because("A member has found a gap in the backup", gap))
                .map(text -> new Finding(NOTE, Topic.BACKUP, "", text, "Run 'kvorumutl backup list' to see it."));
    }

    private Optional<Finding> verification() {
        return age(BackupStatus::lastVerification)
                .filter(age -> age.compareTo(VERIFICATION_AGE_MAX) > 0)
                .map(age -> new Finding(
                        WARNING,
                        Topic.BACKUP,
                        "",
                        "The backup was last verified " + FindingFormat.time(age) + " ago.",
                        "Run 'kvorumutl backup verify'. Check --backup-verify-interval and --backup-identity-file."));
    }

    private Optional<Finding> targets() {
        if (members.stream().map(member -> member.status().target()).distinct().count() < 2) {
            return Optional.empty();
        }
        var list = members.stream()
                .map(member -> member.name() + " has " + member.status().target())
                .collect(Collectors.joining(", "));
        return Optional.of(new Finding(
                WARNING,
                Topic.BACKUP,
                "",
                "The members have different backup targets: " + list + ".",
                "Set the same --backup-to on all members, so that any of them can take over the backup."));
    }

    /** Two writers of one target soon see the same last snapshot, and one of them then stands by. */
    private Optional<Finding> unshared() {
        var writers = members.stream()
                .filter(member -> member.status().writing()
                        && member.status().lastSnapshot().isPresent())
                .toList();
        if (writers.stream()
                        .map(member -> member.status().lastSnapshot())
                        .distinct()
                        .count()
                < 2) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                WARNING,
                Topic.BACKUP,
                "",
                writers.stream().map(Reported::name).collect(Collectors.joining(", ")) + " each write the backup to "
                        + writers.get(0).status().target()
                        + ", but see different snapshots there: the target is not shared storage.",
                "Mount the same file system on all hosts, or check the endpoint of the object store. A"
                        + " backup on a member's own disk is lost with that disk."));
    }

    private Optional<Finding> missingFlag() {
        return members.isEmpty() || others.isEmpty()
                ? Optional.empty()
                : Optional.of(new Finding(
                        NOTE,
                        Topic.BACKUP,
                        "",
                        "--backup-to is not set on " + String.join(", ", others)
                                + ": the backup stops while the members that have it are down.",
                        "Set it on all members."));
    }

    /** Returns the age of the latest such event that a member knows of. */
    private Optional<Duration> age(Function<BackupStatus, Optional<Instant>> event) {
        return members.stream()
                .flatMap(member ->
                        event.apply(member.status()).map(time -> Duration.between(time, member.time())).stream())
                .map(age -> age.isNegative() ? Duration.ZERO : age)
                .min(Comparator.naturalOrder());
    }
}
