// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.kvorum.admin.diagnosis.ClusterObservations;
import org.kvorum.admin.diagnosis.Diagnosis;
import org.kvorum.admin.diagnosis.DiagnosisFields;
import org.kvorum.admin.diagnosis.Observation;
import org.kvorum.api.member.BackupStatus;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.api.member.SpaceStatus;
import org.kvorum.console.request.ConsoleException;

/**
 * The result of one health check.
 *
 * @param ownId the member that has run it
 */
record HealthReport(ClusterObservations facts, long ownId) {

    /** The inspection of a member with this name. */
    private record Reported(long id, String name, Inspection inspection) {}

    /**
     * Returns the response for a page.
     *
     * @param names whether it may see the names of prefixes
     */
    JsonObject json(boolean names) {
        var diagnosis = Diagnosis.of(names ? facts : withoutPrefixes());
        var told = diagnosis.members().stream()
                .flatMap(member -> member.observation().flatMap(Observation::inspection).stream()
                        .map(inspection -> new Reported(member.id(), member.name(), inspection)))
                .toList();
        var json = new Gson().toJsonTree(new DiagnosisFields(diagnosis).json()).getAsJsonObject();
        json.remove("actions");
        json.remove("backup");
        backup(told).ifPresent(backup -> json.add("backup", backup));
        space(told).ifPresent(space -> json.add("space", space));
        var logs = told.stream()
                .sorted(Comparator.comparing(member -> member.id() != ownId))
                .map(HealthReport::events)
                .toList();
        json.add("events", Events.json(Events.merged(logs)));
        return json;
    }

    private ClusterObservations withoutPrefixes() {
        var observations = facts.observations().stream()
                .map(seen -> new Observation(
                        seen.endpoint(),
                        seen.status(),
                        seen.version(),
                        seen.members(),
                        seen.fault(),
                        seen.refusal(),
                        seen.clock(),
                        seen.measurements(),
                        seen.inspection().map(Inspection::withoutPrefixes)))
                .toList();
        return new ClusterObservations(observations, facts.failures(), facts.earlierCommits(), facts.hashes());
    }

    /** Returns the events of a member, with its name in those about its own repairs. */
    private static List<MemberEvent> events(Reported member) {
        return member.inspection().events().stream()
                .map(event -> event.isRepair()
                        ? new MemberEvent(
                                event.time(),
                                event.kind(),
                                event.action(),
                                member.name() + ": " + ConsoleException.sentence(event.text()),
                                event.warning())
                        : event)
                .toList();
    }

    private static Optional<JsonObject> backup(List<Reported> told) {
        var all = told.stream()
                .map(member -> member.inspection().backup())
                .filter(status -> !status.target().isEmpty())
                .toList();
        // The writer knows its lag best.
        return all.stream()
                .max(Comparator.comparing(BackupStatus::writing).thenComparing(BackupStatus::lag))
                .map(writer -> {
                    var backup = new JsonObject();
                    latest(all, BackupStatus::lastVerification)
                            .ifPresent(time -> backup.addProperty("lastVerification", time));
                    latest(all, BackupStatus::lastSnapshot).ifPresent(time -> backup.addProperty("lastSnapshot", time));
                    backup.addProperty("lagMillis", writer.lag().toMillis());
                    var problems = new JsonArray();
                    all.stream()
                            .flatMap(status -> status.problems().stream())
                            .distinct()
                            .forEach(problems::add);
                    backup.add("problems", problems);
                    return backup;
                });
    }

    private static OptionalLong latest(List<BackupStatus> all, Function<BackupStatus, Optional<Instant>> time) {
        return all.stream()
                .flatMap(status -> time.apply(status).stream())
                .mapToLong(Instant::toEpochMilli)
                .max();
    }

    /** Returns the limit that is reached first, or without growth the one with the least free space. */
    private static Optional<JsonObject> space(List<Reported> told) {
        var order = Comparator.comparingLong(SpaceStatus.Forecast::secondsUntilFull)
                .thenComparingLong(SpaceStatus.Forecast::freeBytes);
        return told.stream()
                .flatMap(member -> member.inspection().space().forecasts().stream()
                        .map(forecast -> Map.entry(member.name(), forecast)))
                .min(Map.Entry.comparingByValue(order))
                .map(first -> {
                    var forecast = first.getValue();
                    var space = new JsonObject();
                    space.addProperty("member", first.getKey());
                    space.addProperty("limit", forecast.limit().label());
                    space.addProperty("freeBytes", forecast.freeBytes());
                    if (forecast.fills()) {
                        space.addProperty("secondsUntilFull", forecast.secondsUntilFull());
                    }
                    return space;
                });
    }
}
