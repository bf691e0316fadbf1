// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import java.time.temporal.ChronoUnit;
import java.util.List;
import org.kvorum.admin.diagnosis.Diagnosis;
import org.kvorum.admin.diagnosis.DiagnosisFields;
import org.kvorum.admin.diagnosis.MemberState;
import org.kvorum.admin.diagnosis.Observation;
import org.kvorum.cli.text.Paragraph;
import org.kvorum.cli.text.Table;
import org.kvorum.text.HumanSize;

/** The output of {@code doctor}. */
public record DiagnosisReply(Diagnosis diagnosis) implements Reply {
    private static final String UNKNOWN = "-";

    @Override
    public void simple(SimplePrinter simple) {
        paragraph(simple, "", diagnosis.summary());
        diagnosis.backup().ifPresent(simple::line);
        new DiagnosisFields(diagnosis).linkSummary().ifPresent(simple::line);
        if (!diagnosis.members().isEmpty()) {
            simple.line("").output().text(table().framed(simple.style().columns()));
        }
        for (var finding : diagnosis.findings()) {
            var where = finding.where().isEmpty() ? "" : ", " + finding.where();
            simple.line("").line(finding.severity() + " (" + DiagnosisFields.word(finding.topic()) + where + ")");
            paragraph(simple, "  ", finding.problem());
            paragraph(simple, "  Action: ", finding.advice());
        }
        if (!diagnosis.actions().isEmpty()) {
            simple.line("").line("Recent automatic actions:");
        }
        for (var action : diagnosis.actions()) {
            var event = action.event();
            paragraph(
                    simple,
                    "  " + event.time().truncatedTo(ChronoUnit.SECONDS) + " ",
                    action.member() + " " + event.action() + ": " + event.text());
        }
    }

    private static void paragraph(SimplePrinter simple, String lead, String text) {
        Paragraph.of(lead, text).forEach(simple::line);
    }

    @Override
    public Table table() {
        return new Table(
                List.of("member", "id", "role", "state", "version", "build", "revision", "db size"),
                diagnosis.members().stream().map(this::row).toList());
    }

    private List<String> row(MemberState member) {
        var seen = member.observation();
        return List.of(
                member.name(),
                Long.toHexString(member.id()),
                new DiagnosisFields(diagnosis).role(member),
                DiagnosisFields.word(member.condition()),
                seen.map(Observation::version).orElse(UNKNOWN),
                seen.map(Observation::build).filter(build -> !build.isEmpty()).orElse(UNKNOWN),
                seen.map(own -> Long.toString(own.status().revision())).orElse(UNKNOWN),
                seen.map(own -> HumanSize.of(own.status().dbSizeBytes())).orElse(UNKNOWN));
    }

    @Override
    public Object json(boolean hex) {
        return new DiagnosisFields(diagnosis).json();
    }
}
