// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.FlagTable;
import org.kvorum.cli.text.Columns;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.text.Suggestions;

/** The help of an executable and of its commands: a summary, the usage, details, examples and a table of the flags. */
public final class Help {
    /** A shell has no external commands to run, no pipes of a POSIX shell, and no servers or users to choose. */
    private static final Pattern NOT_FOR_SHELLS = Pattern.compile("[|&$>]| -- |--endpoints|--user ");

    private static final Pattern COMMENT = Pattern.compile(" +# ");

    private final String executable;
    private final CommandTree commands;
    private final List<Flag> global;

    /**
     * Creates the help of an executable.
     *
     * @param executable its name, which begins every command line; empty for a shell
     * @param global the flags that every command takes
     */
    public Help(String executable, CommandTree commands, List<Flag> global) {
        this.commands = commands;
        this.executable = executable;
        this.global = List.copyOf(global);
    }

    /** Returns the flag that shows the help of a command. */
    public static Flag flag() {
        return Flag.flag("help", "show this help").or('h');
    }

    private String ofExecutable() {
        var text = new StringBuilder(commands.about()).append('\n');
        section(text, "Usage", List.of(usage(List.of())));
        section(text, "Examples", examples(commands.examples()));
        for (var group : commands.sections()) {
            section(text, group.title(), summaries(commands.of(group)));
        }
        return text.append('\n')
                .append(aboutCommands(List.of()))
                .append(aboutGlobalFlags())
                .toString();
    }

    /** Returns the help of the last command of the path, or that of the executable if the path is empty. */
    public String of(List<Subcommand> path) {
        return path.isEmpty() ? ofExecutable() : ofCommand(path);
    }

    private String ofCommand(List<Subcommand> path) {
        Subcommand command = path.getLast();
        var text = new StringBuilder(command.manual().summary()).append(".\n");
        section(text, "Usage", List.of(usage(path)));
        if (!command.manual().details().isEmpty()) {
            text.append('\n').append(command.manual().details()).append('\n');
        }
        section(text, "Commands", summaries(command.children()));
        section(text, "Examples", examples(examplesOf(command)));
        section(text, "Flags", FlagTable.of(flags(path)));
        text.append('\n');
        if (!command.children().isEmpty()) {
            text.append(aboutCommands(path));
        }
        return text.append(aboutGlobalFlags()).toString();
    }

    /** Returns two lines that follow an error: the usage of the last command of the path, and where to read more. */
    public String hint(List<Subcommand> path) {
        return "Usage: " + usage(path) + "\nRun '" + line(path, "--help") + "' for flags and examples.\n";
    }

    /** Returns the failure for a word that names no command below the path. */
    public CommandFailure unknown(List<Subcommand> path, String word) {
        List<String> names = path.isEmpty()
                ? commands.names()
                : path.getLast().children().stream().map(Subcommand::name).toList();
        String parent = line(path, "");
        return new CommandFailure(
                CommandFailure.ERROR,
                "unknown command " + GoQuote.quote(word)
                        + (parent.isEmpty() ? "" : " for " + GoQuote.quote(parent))
                        + Suggestions.of(word, names, "") + "\nRun '" + line(path, "--help") + "' for all commands.");
    }

    private String usage(List<Subcommand> path) {
        if (path.isEmpty()) {
            return line(path, "COMMAND [FLAGS] [ARGUMENTS]");
        }
        Subcommand command = path.getLast();
        return line(
                path,
                (command.children().isEmpty() ? "[FLAGS] " : "COMMAND ")
                        + command.manual().arguments());
    }

    /** Returns a command line: the executable, the commands of the path, and more words. */
    private String line(List<Subcommand> path, String words) {
        return Stream.of(Stream.of(executable), path.stream().map(Subcommand::name), Stream.of(words))
                .flatMap(parts -> parts)
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(" "))
                .strip();
    }

    private String aboutCommands(List<Subcommand> path) {
        return "Run '" + line(path, "COMMAND --help") + "' for the flags and examples of a command.\n";
    }

    private String aboutGlobalFlags() {
        if (global.isEmpty()) {
            return "";
        }
        return executable.isEmpty() || !commands.names().contains("options")
                ? "Global flags:\n" + FlagTable.of(global).stream().collect(Collectors.joining("\n  ", "  ", "\n"))
                : "Run '" + executable + " options' for the global flags, such as --endpoints and -w.\n";
    }

    private static List<String> examplesOf(Subcommand command) {
        return command.children().isEmpty()
                ? command.manual().examples()
                : command.children().stream()
                        .flatMap(child -> examplesOf(child).stream().limit(1))
                        .toList();
    }

    private List<String> examples(List<String> lines) {
        return Columns.of(
                lines.stream()
                        .filter(line -> !executable.isEmpty()
                                || !NOT_FOR_SHELLS.matcher(line).find())
                        .map(line ->
                                line.replace(Manual.EXECUTABLE + " ", executable.isEmpty() ? "" : executable + " "))
                        .map(line -> COMMENT.split(line, 2))
                        .map(parts -> Map.entry(parts[0], parts.length == 1 ? "" : "# " + parts[1]))
                        .toList(),
                "   ");
    }

    private static List<Flag> flags(List<Subcommand> path) {
        Subcommand command = path.getLast();
        List<Flag> flags = new ArrayList<>(command.flags());
        path.forEach(above -> flags.addAll(above.shared()));
        flags.add(flag());
        return flags;
    }

    private static List<String> summaries(List<Subcommand> commands) {
        return Columns.of(
                commands.stream()
                        .map(command ->
                                Map.entry(command.name(), command.manual().summary()))
                        .toList(),
                "  ");
    }

    private static void section(StringBuilder text, String title, List<String> lines) {
        if (!lines.isEmpty()) {
            text.append('\n').append(title).append(":\n");
            lines.forEach(line -> text.append("  ").append(line).append('\n'));
        }
    }
}
