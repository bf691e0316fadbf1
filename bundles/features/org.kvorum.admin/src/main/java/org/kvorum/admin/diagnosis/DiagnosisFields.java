// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.api.member.MemberHealth.Quality;

/** The fields of a diagnosis, as {@code kvorumctl doctor} and the console show them. */
public record DiagnosisFields(Diagnosis diagnosis) {
    /** Returns {@code leader}, {@code voter} or {@code learner}. */
    public String role(MemberState member) {
        if (member.info().learner()) {
            return "learner";
        }
        // If a member works but cannot be queried, its peers report its condition.
        boolean leads = member.observation()
                .map(Observation::leads)
                .orElseGet(() -> member.works()
                        && diagnosis.members().stream()
                                .flatMap(other -> other.observation().stream())
                                .anyMatch(seen -> seen.status().leader() == member.id()));
        return leads ? "leader" : "voter";
    }

    /** Returns a sentence with the number of links of each quality; empty if there are no links. */
    public Optional<String> linkSummary() {
        var counts = links().collect(Collectors.groupingBy(MemberLink::quality, TreeMap::new, Collectors.counting()));
        var longest = links().filter(this::isTimed)
                .map(MemberLink::roundTripMillis)
                .max(Long::compare)
                .map(millis -> "; round-trip times below " + (millis + 1) + " ms");
        return counts.entrySet().stream()
                .map(each -> each.getValue() + " " + word(each.getKey()))
                .reduce((left, right) -> left + ", " + right)
                .map(text -> "Links: " + text + longest.orElse("") + ".");
    }

    private Stream<MemberLink> links() {
        return MemberLink.all(diagnosis.members(), diagnosis.health()).stream();
    }

    /** Only the probes between two Kvorum members are timed. */
    private boolean isTimed(MemberLink link) {
        long ends = diagnosis.health().reports().values().stream()
                .filter(report -> report.isMeasured() && link.endsAt(report.memberId()))
                .count();
        return ends == 2 && link.quality() != Quality.UNKNOWN && !link.quality().isBroken();
    }

    /** Returns the name of a verdict, condition, severity or topic, as in JSON. */
    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Returns the diagnosis as maps, lists, strings and numbers. Ids are hexadecimal strings: many JSON parsers would
     * round them as numbers.
     */
    public Map<String, Object> json() {
        var json = new LinkedHashMap<String, Object>();
        json.put("verdict", word(diagnosis.verdict()));
        json.put("severity", word(diagnosis.severity()));
        json.put("summary", diagnosis.summary());
        diagnosis.backup().ifPresent(sentence -> json.put("backup", sentence));
        json.put("failuresTolerated", diagnosis.failuresTolerated());
        json.put(
                "voters",
                diagnosis.voters().stream()
                        .map(voter -> Long.toHexString(voter.id()))
                        .toList());
        json.put("members", diagnosis.members().stream().map(this::json).toList());
        json.put(
                "pendingReplacements",
                diagnosis.voters().stream()
                        .filter(voter -> !diagnosis.members().contains(voter))
                        .map(this::json)
                        .toList());
        json.put("links", links().map(this::json).toList());
        json.put(
                "findings",
                diagnosis.findings().stream().map(DiagnosisFields::json).toList());
        json.put(
                "actions",
                diagnosis.actions().stream().map(DiagnosisFields::json).toList());
        diagnosis.survivor().ifPresent(survivor -> json.put("survivor", json(survivor)));
        return json;
    }

    private Map<String, Object> json(MemberState member) {
        var json = new LinkedHashMap<String, Object>();
        json.put("name", member.name());
        json.put("id", Long.toHexString(member.id()));
        json.put("role", role(member));
        json.put("state", word(member.condition()));
        member.progress()
                .ifPresent(progress -> json.put(
                        "progress",
                        new TreeMap<>(
                                Map.of("done", progress.done(), "total", progress.total(), "text", progress.text()))));
        member.observation().ifPresent(seen -> {
            json.put("endpoint", seen.endpoint());
            json.put("version", seen.version());
            json.put("build", seen.build());
            json.put("revision", seen.status().revision());
            json.put("dbSize", seen.status().dbSizeBytes());
        });
        return json;
    }

    private Map<String, Object> json(MemberLink link) {
        var json = new LinkedHashMap<String, Object>();
        json.put(
                "members",
                List.of(
                        Long.toHexString(link.one().id()),
                        Long.toHexString(link.other().id())));
        json.put("quality", word(link.quality()));
        if (isTimed(link)) {
            json.put("roundTripMillis", link.roundTripMillis());
        }
        return json;
    }

    private static Map<String, Object> json(Finding finding) {
        var json = new LinkedHashMap<String, Object>();
        json.put("severity", word(finding.severity()));
        json.put("topic", word(finding.topic()));
        json.put("where", finding.where());
        json.put("problem", finding.problem());
        json.put("advice", finding.advice());
        return json;
    }

    private static Map<String, Object> json(Diagnosis.Action action) {
        var json = new LinkedHashMap<String, Object>();
        json.put("time", action.event().time().toString());
        json.put("member", action.member());
        json.put("action", action.event().action());
        json.put("reason", action.event().text());
        return json;
    }

    private Map<String, Object> json(SurvivingMember survivor) {
        var json = json(survivor.member());
        json.put("loss", survivor.loss());
        return json;
    }
}
