// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.kvorum.admin.AdminException;
import org.kvorum.admin.GoStatus;
import org.kvorum.api.client.KvorumException;
import org.kvorum.cli.command.BlockingClient;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.GlobalFlags;
import org.kvorum.cli.flags.ParsedWords;
import org.kvorum.cli.flags.WordReader;
import org.kvorum.cli.help.CommandResolver;
import org.kvorum.cli.help.CommandTree;
import org.kvorum.cli.help.CtlCommands;
import org.kvorum.cli.help.Help;
import org.kvorum.cli.text.BufferedOutput;

/** All commands. Immutable and thread-safe: several command lines may run concurrently. */
public final class Commands {
    private final String executable;
    private final CommandTree commands;
    private final List<Flag> global;
    private final Help help;

    private Commands(String executable, CommandTree commands, List<Flag> global) {
        this.commands = commands;
        this.executable = executable;
        this.global = global;
        this.help = new Help(executable, commands, global);
    }

    /** Returns the commands of an executable, which has global flags for its connections. */
    public static Commands ofExecutable(String name) {
        return of(name, CtlCommands.tree(), GlobalFlags.ofExecutable());
    }

    /**
     * Returns the commands of another executable.
     *
     * @param global the flags that each of them takes
     */
    public static Commands of(String name, CommandTree commands, List<Flag> global) {
        return new Commands(name, commands, global);
    }

    /**
     * Returns the commands of a shell inside a member. Command lines begin with the command, and the global flags do
     * not concern connections.
     */
    public static Commands ofShell() {
        return new Commands("", CtlCommands.tree(), GlobalFlags.ofShell());
    }

    /**
     * Runs a command line and waits until it has ended.
     *
     * @param words without the name of the executable
     * @return the exit code, the same as etcdctl's; errors have been printed
     */
    public int run(List<String> words, Execution execution) {
        var errors = new BufferedOutput(execution.streams().errors());
        return run(words, execution, text -> errors.text("Error: " + text).flush());
    }

    /** Like {@link #run(List, Execution)}, but passes on the lines of a failure instead of printing them. */
    public int run(List<String> words, Execution execution, Consumer<String> failures) {
        CommandResolver route = CommandResolver.of(commands, words, global);
        try {
            return run(route, execution);
        } catch (CommandFailure failure) {
            if (!failure.text().isEmpty()) {
                boolean usage = failure.code() == CommandFailure.BAD_ARGUMENTS;
                var advice = executable.isEmpty() ? "" : GoStatus.advice(failure.text());
                failures.accept(failure.text() + advice + "\n" + (usage ? help.hint(route.path()) : ""));
            }
            return failure.code();
        }
    }

    private int run(CommandResolver route, Execution execution) {
        List<Subcommand> path = route.path();
        List<Flag> inherited = new ArrayList<>(global);
        path.forEach(command -> inherited.addAll(command.shared()));
        List<Flag> flags = new ArrayList<>(inherited);
        path.forEach(command -> flags.addAll(command.flags()));
        flags.add(Help.flag());
        Optional<CommandHandler> subcommand =
                path.isEmpty() ? Optional.empty() : path.getLast().subcommand();
        if (subcommand.isEmpty()) {
            refuseIfElsewhere(route.wanted(global));
        }
        ParsedWords words = read(route, flags);
        if (subcommand.isEmpty() && !words.arguments().isEmpty()) {
            throw help.unknown(path, words.arguments().get(0));
        }
        if (subcommand.isEmpty() || words.values().is("help")) {
            new BufferedOutput(execution.streams().output()).text(help.of(path)).flush();
            return 0;
        }
        try (var call = new Invocation(executable, execution, words, route.rest(), inherited)) {
            return subcommand.get().run(call);
        } catch (KvorumException refusal) {
            throw BlockingClient.failure(CommandFailure.ERROR, "", refusal);
        } catch (AdminException e) {
            throw new CommandFailure(
                    e.isCanceled() ? CommandHandler.INTERRUPTED_BY_SIGNAL : CommandFailure.ERROR, e.getMessage());
        }
    }

    private void refuseIfElsewhere(String command) {
        String other = commands.elsewhere().get(command);
        if (other != null) {
            throw new CommandFailure(
                    CommandFailure.ERROR,
                    command + " works on files, without a server: run '" + other + " " + command
                            + "' with the same arguments");
        }
    }

    private ParsedWords read(CommandResolver route, List<Flag> flags) {
        try {
            return new WordReader(flags).read(route.rest());
        } catch (CommandFailure wrong) {
            throw new CommandFailure(
                    CommandFailure.ERROR,
                    wrong.text() + "\n" + help.hint(route.path()).stripTrailing());
        }
    }

    /**
     * Returns completions of the last word, sorted: names of commands, or flags if it begins with a dash.
     *
     * @param words as typed so far; the last may be empty
     */
    public List<String> candidates(List<String> words) {
        String last = words.isEmpty() ? "" : words.getLast();
        CommandResolver route = CommandResolver.of(commands, words.subList(0, Math.max(0, words.size() - 1)), global);
        List<Subcommand> path = route.path();
        Stream<String> names;
        if (last.startsWith("-")) {
            names = Stream.concat(
                            global.stream(),
                            path.stream()
                                    .flatMap(command ->
                                            Stream.concat(command.shared().stream(), command.flags().stream())))
                    .map(flag -> "--" + flag.name());
        } else if (path.isEmpty()) {
            names = commands.names().stream();
        } else {
            names = path.getLast().children().stream().map(Subcommand::name);
        }
        return names.filter(name -> name.startsWith(last)).sorted().toList();
    }
}
