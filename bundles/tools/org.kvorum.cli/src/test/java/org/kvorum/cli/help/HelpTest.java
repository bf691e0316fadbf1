// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.GlobalFlags;
import org.kvorum.cli.subcommand.concurrency.LockCommand;
import org.kvorum.cli.subcommand.kv.CompactionCommand;
import org.kvorum.cli.subcommand.kv.PutCommand;
import org.kvorum.cli.subcommand.lease.LeaseCommand;

final class HelpTest {
    private static final int COLUMNS = 110;

    private final Help help = new Help("kvorumctl", CtlCommands.tree(), GlobalFlags.ofExecutable());
    private final Help ofShell = new Help("", CtlCommands.tree(), GlobalFlags.ofShell());

    @Test
    void commandHasSummaryUsageExamplesAndFlags() {
        assertThat(help.of(List.of(CompactionCommand.command()))).isEqualTo("""
                Compact the history before a revision.

                Usage:
                  kvorumctl compaction [FLAGS] REVISION

                The current values stay; reads and watches at an older revision fail from then on.
                The freed space is reused for new data; 'defrag' returns it to the file system.

                Examples:
                  kvorumctl compaction 4
                  kvorumctl compaction 5 --physical

                Flags:
                      --physical  wait until the old revisions are physically removed
                  -h, --help      show this help

                Run 'kvorumctl options' for the global flags, such as --endpoints and -w.
                """);
    }

    @Test
    void familyListsItsCommandsWithAnExampleOfEach() {
        assertThat(help.of(List.of(LeaseCommand.command())))
                .contains("Usage:\n  kvorumctl lease COMMAND\n")
                .contains("\n  revoke      Delete a lease and its keys\n")
                .contains("\n  kvorumctl lease grant 60\n")
                .contains("Run 'kvorumctl lease COMMAND --help' for");
    }

    @Test
    void shellShowsOnlyExamplesThatWorkThere() {
        assertThat(ofShell.of(List.of(PutCommand.command())))
                .contains("Usage:\n  put [FLAGS] KEY [VALUE]\n", "--command-timeout")
                .doesNotContain("kvorumctl", "date |");
        assertThat(ofShell.of(List.of(LockCommand.command())))
                .contains("\n  lock nightly\n")
                .doesNotContain("backup.sh");
    }

    @Test
    void linesFitIntoATerminal() {
        assertThat(everything().flatMap(path -> help.of(path).lines())).allMatch(line -> line.length() <= COLUMNS);
    }

    @Test
    void noTextNamesAnotherProgram() {
        assertThat(everything().map(help::of)).noneMatch(text -> text.contains("etcdctl "));
    }

    private static Stream<List<Subcommand>> everything() {
        return Stream.concat(
                Stream.of(List.of()),
                CtlCommands.tree().names().stream()
                        .flatMap(name -> CtlCommands.tree().named(name).stream())
                        .flatMap(command -> Stream.concat(
                                Stream.of(List.of(command)),
                                command.children().stream().map(child -> List.of(command, child)))));
    }
}
