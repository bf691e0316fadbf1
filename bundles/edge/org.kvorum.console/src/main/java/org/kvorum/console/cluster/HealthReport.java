// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.kvorum.admin.diagnosis.ClusterObservations;
import org.kvorum.admin.diagnosis.Diagnosis;
import org.kvorum.admin.diagnosis.DiagnosisFields;
import org.kvorum.admin.diagnosis.Observation;
import org.kvorum.api.member.BackupStatus;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.SpaceStatus;
import org.kvorum.text.Json;

/**
 * The result of one health check.
 *
 * @param ownId the member that has run it
 * @param faults the {@linkplain HealthMonitor#faults faults} that this member knew when the check began
 */
record HealthReport(ClusterObservations facts, long ownId, List<String> faults) {

    /** The inspection of a member. */
    private record Reported(MemberInfo info, Inspection inspection) {}

    /**
     * Returns the response for a page.
     *
     * @param names whether it may see the names of prefixes
     */
    Json json(boolean names) {
        var diagnosis = Diagnosis.of(names ? facts : withoutPrefixes());
        var told = diagnosis.members().stream()
                .flatMap(member -> member.observation().flatMap(Observation::inspection).stream()
                        .map(inspection -> new Reported(member.info(), inspection)))
                .toList();
        var fields = new DiagnosisFields(diagnosis).json();
        fields.keySet().removeAll(Set.of("actions", "backup"));
        var json = new Json();
        fields.forEach(json::put);
        json.put("backup", backup(told));
        json.put("space", space(told));
        json.put("faults", faults);
        var logs = told.stream()
                .sorted(Comparator.comparing(member -> member.info().id() != ownId))
                .map(member ->
                        new Events.Source(member.info(), member.inspection().events()))
                .toList();
        json.put("events", Events.json(Events.merged(logs)));
        return json;
    }

    private ClusterObservations withoutPrefixes() {
        var observations = facts.observations().stream()
                .map(seen -> new Observation(
                        seen.endpoint(),
                        seen.status(),
                        seen.version(),
                        seen.build(),
                        seen.members(),
                        seen.fault(),
                        seen.refusal(),
                        seen.clock(),
                        seen.measurements(),
                        seen.inspection().map(Inspection::withoutPrefixes)))
                .toList();
        return new ClusterObservations(observations, facts.failures(), facts.earlierCommits(), facts.hashes());
    }

    private static Optional<Json> backup(List<Reported> told) {
        var all = told.stream()
                .map(member -> member.inspection().backup())
                .filter(status -> !status.target().isEmpty())
                .toList();
        // The writer knows its lag best.
        return all.stream()
                .max(Comparator.comparing(BackupStatus::writing).thenComparing(BackupStatus::lag))
                .map(writer -> new Json()
                        .put("lastVerification", latest(all, BackupStatus::lastVerification))
                        .put("lastSnapshot", latest(all, BackupStatus::lastSnapshot))
                        .put("lagMillis", writer.lag().toMillis())
                        .put(
                                "problems",
                                all.stream()
                                        .flatMap(status -> status.problems().stream())
                                        .distinct()
                                        .toList()));
    }

    private static OptionalLong latest(List<BackupStatus> all, Function<BackupStatus, Optional<Instant>> time) {
        return all.stream()
                .flatMap(status -> time.apply(status).stream())
                .mapToLong(Instant::toEpochMilli)
                .max();
    }

    /** Returns the limit that is reached first, or without growth the one with the least free space. */
    private static Optional<Json> space(List<Reported> told) {
        var order = Comparator.comparingLong(SpaceStatus.Forecast::secondsUntilFull)
                .thenComparingLong(SpaceStatus.Forecast::freeBytes);
        return told.stream()
                .flatMap(member -> member.inspection().space().forecasts().stream()
                        .map(forecast -> Map.entry(member.info().label(), forecast)))
                .min(Map.Entry.comparingByValue(order))
                .map(first -> {
                    var forecast = first.getValue();
                    var space = new Json()
                            .put("member", first.getKey())
                            .put("limit", forecast.limit().label())
                            .put("freeBytes", forecast.freeBytes());
                    if (forecast.fills()) {
                        space.put("secondsUntilFull", forecast.secondsUntilFull());
                    }
                    return space;
                });
    }
}
