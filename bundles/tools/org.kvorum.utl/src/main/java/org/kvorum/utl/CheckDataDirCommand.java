// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.kvorum.api.offline.OfflineMaintenance.Finding;
import org.kvorum.api.offline.OfflineMaintenance.Verdict;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.reply.Reply;
import org.kvorum.cli.reply.SimplePrinter;
import org.kvorum.cli.text.Table;
import org.kvorum.text.Json;

/** {@code check}. */
final class CheckDataDirCommand {
    private CheckDataDirCommand() {}

    static Subcommand command() {
        return Subcommand.of(
                Manual.of("check", "", "Check the data directory of a stopped member for corruption")
                        .details("""
                                Reads the entire WAL and database, and checks that they are consistent. Repairs
                                nothing. The exit code is 1 if the member cannot run on this data.
                                """)
                        .examples("kvorumutl check --data-dir m1"),
                Tools.subcommand(CheckDataDirCommand::run),
                MemberFlags.DATA_DIR,
                MemberFlags.WAL_DIR);
    }

    private static int run(Invocation call, Tools tools) throws IOException {
        call.refuseArguments();
        var member = MemberFlags.stopped(call.values());
        var findings = tools.whenReleased(() -> tools.maintenance().check(member));
        tools.show(new Report(findings));
        if (findings.stream().anyMatch(finding -> finding.verdict() == Verdict.CORRUPT)) {
            throw new CommandFailure(
                    CommandFailure.ERROR,
                    "the data in " + member.dataDirectory() + " is corrupt; see docs/operate/data-corruption.md");
        }
        return 0;
    }

    private record Report(List<Finding> findings) implements Reply {
        @Override
        public void simple(SimplePrinter simple) {
            table().rows().forEach(row -> simple.line(String.join(": ", row)));
        }

        @Override
        public Table table() {
            return new Table(
                    List.of("part", "verdict", "text"),
                    findings.stream()
                            .map(finding -> List.of(
                                    finding.part(), finding.verdict().name().toLowerCase(Locale.ROOT), finding.text()))
                            .toList());
        }

        @Override
        public Object json(boolean hex) {
            return table().rows().stream()
                    .map(row -> new Json()
                            .put("part", row.get(0))
                            .put("verdict", row.get(1))
                            .put("text", row.get(2)))
                    .toList();
        }
    }
}
