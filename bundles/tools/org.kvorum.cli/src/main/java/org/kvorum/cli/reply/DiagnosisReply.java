// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.kvorum.cli.text.Paragraph;
import org.kvorum.cli.text.Table;
import org.kvorum.client.diagnosis.Diagnosis;
import org.kvorum.client.diagnosis.Finding;
import org.kvorum.client.diagnosis.MemberState;
import org.kvorum.client.diagnosis.Observation;
import org.kvorum.client.diagnosis.SurvivingMember;
import org.kvorum.text.HumanSize;

/** The output of {@code doctor}. */
public record DiagnosisReply(Diagnosis diagnosis) implements Reply {
    private static final String UNKNOWN = "-";

    @Override
    public void simple(SimplePrinter simple) {
        simple.line(diagnosis.summary());
        diagnosis.backup().ifPresent(simple::line);
        if (!diagnosis.members().isEmpty()) {
            simple.line("").output().text(table().framed());
        }
        for (var finding : diagnosis.findings()) {
            var where = finding.where().isEmpty() ? "" : ", " + finding.where();
            simple.line("").line(finding.severity() + " (" + word(finding.topic()) + where + ")");
            paragraph(simple, "  ", finding.problem());
            paragraph(simple, "  To do: ", finding.advice());
        }
        if (!diagnosis.actions().isEmpty()) {
            simple.line("").line("The last automatic actions:");
        }
        for (var action : diagnosis.actions()) {
            var event = action.event();
            paragraph(
                    simple,
                    "  " + event.time().truncatedTo(ChronoUnit.SECONDS) + " ",
                    action.member() + " " + event.action() + ": " + event.reason());
        }
    }

    private static void paragraph(SimplePrinter simple, String lead, String text) {
        Paragraph.of(lead, text).forEach(simple::line);
    }

    @Override
    public Table table() {
        return new Table(
                List.of("member", "id", "role", "state", "version", "revision", "db size"),
                diagnosis.members().stream().map(this::row).toList());
    }

    private List<String> row(MemberState member) {
        var seen = member.observation();
        return List.of(
                member.name(),
                Long.toHexString(member.id()),
                role(member),
                word(member.condition()),
                seen.map(Observation::version).orElse(UNKNOWN),
                seen.map(own -> Long.toString(own.status().revision())).orElse(UNKNOWN),
                seen.map(own -> HumanSize.of(own.status().dbSizeBytes())).orElse(UNKNOWN));
    }

    private String role(MemberState member) {
        if (member.info().learner()) {
            return "learner";
        }
        // For one that works but cannot be asked, the others speak.
        boolean leads = member.observation()
                .map(Observation::leads)
                .orElseGet(() -> member.works()
                        && diagnosis.members().stream()
                                .flatMap(other -> other.observation().stream())
                                .anyMatch(seen -> seen.status().leader() == member.id()));
        return leads ? "leader" : "voter";
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Ids are always hexadecimal texts: as numbers, many readers of JSON would round them. */
    @Override
    public Object json(boolean hex) {
        var json = new LinkedHashMap<String, Object>();
        json.put("verdict", word(diagnosis.verdict()));
        json.put("summary", diagnosis.summary());
        diagnosis.backup().ifPresent(sentence -> json.put("backup", sentence));
        json.put("failuresTolerated", diagnosis.failuresTolerated());
        json.put("members", diagnosis.members().stream().map(this::json).toList());
        json.put(
                "findings",
                diagnosis.findings().stream().map(DiagnosisReply::json).toList());
        json.put(
                "actions",
                diagnosis.actions().stream().map(DiagnosisReply::json).toList());
        diagnosis.survivor().ifPresent(survivor -> json.put("survivor", json(survivor)));
        return json;
    }

    private Map<String, Object> json(MemberState member) {
        var json = new LinkedHashMap<String, Object>();
        json.put("name", member.name());
        json.put("id", Long.toHexString(member.id()));
        json.put("role", role(member));
        json.put("state", word(member.condition()));
        member.observation().ifPresent(seen -> {
            json.put("endpoint", seen.endpoint());
            json.put("version", seen.version());
            json.put("revision", seen.status().revision());
            json.put("dbSize", seen.status().dbSizeBytes());
        });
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
        json.put("reason", action.event().reason());
        return json;
    }

    private Map<String, Object> json(SurvivingMember survivor) {
        var json = json(survivor.member());
        json.put("loss", survivor.loss());
        return json;
    }
}
