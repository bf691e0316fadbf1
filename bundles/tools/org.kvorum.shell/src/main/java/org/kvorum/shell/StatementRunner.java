// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Converter;
import org.apache.felix.service.command.Function;
import org.apache.felix.service.command.Process;
import org.apache.felix.service.threadio.ThreadIO;
import org.jspecify.annotations.Nullable;
import org.kvorum.text.TextFiles;

/**
 * Runs one statement of a {@link Script}, inside its pipes and redirections. Gogo itself prints a result only after the
 * whole line, when the file of {@code lb > file} is closed. Thread-safe.
 */
final class StatementRunner implements Function {
    /** The session variable with this object. */
    static final String NAME = ".run";

    /** The commands of Felix whose words are taken as typed. */
    private static final Set<String> TEXT_TOOLS = Set.of("echo", "cat", "grep");

    /** The result of these commands is that of a block, or says whether they have found something. */
    private static final Set<String> CONDITIONS = Set.of("grep", "type", "if", "each", "try");

    enum Mode {
        /** Prints the result. */
        PRINT,
        /** The script may use the result. */
        VALUE,
        /** The output goes to a file. */
        FILE,
        /** A variable must have a value. */
        STRICT,
        /** A failure lets the statement after {@code ||} run. */
        TOLERANT,
        /** The arguments are those of a {@link Template}. */
        TEMPLATE
    }

    private final ScriptLimit limit;
    private final @Nullable ThreadIO streams;

    /** The running commands whose results are wanted, with those that they have offered. */
    private final Map<Process, Supplier<Optional<?>>> results = new ConcurrentHashMap<>();

    StatementRunner(ScriptLimit limit, @Nullable ThreadIO streams) {
        this.streams = streams;
        this.limit = limit;
    }

    /** Returns the code of a call. The words are a command with its arguments, a template, or a closure. */
    static String call(Set<Mode> modes, String location, String words) {
        var names = modes.stream().map(Mode::name).collect(Collectors.joining(","));
        return NAME + " '" + names + "' '" + Template.encode(location) + "' " + words;
    }

    /** Returns whether a command takes its words as they were typed. */
    static boolean isOwn(CommandSession session, String name) {
        return TEXT_TOOLS.contains(name) || session.get(ShellHelp.scoped(name)) instanceof Function;
    }

    /**
     * Makes an object the result of the running command, which has printed it. The commands return nothing themselves,
     * because other shells would print it again.
     */
    static void offer(CommandSession session, Supplier<Optional<?>> result) {
        if (session.get(NAME) instanceof StatementRunner runner && Process.Utils.current() != null) {
            runner.results.replace(Process.Utils.current(), result);
        }
    }

    @Override
    public @Nullable Object execute(CommandSession session, List<Object> arguments) throws Exception {
        // Gogo names the thread after the statement, which may have a password. Thread dumps show that name.
        Thread.currentThread().setName("kvorum-shell-statement");
        var names = List.of(arguments.get(0).toString().split(",", -1));
        var modes = Set.of(Mode.values()).stream()
                .filter(mode -> names.contains(mode.name()))
                .collect(Collectors.toSet());
        var process = Process.Utils.current();
        try {
            var result = run(session, modes, arguments.subList(2, arguments.size()));
            if (modes.contains(Mode.FILE) && process.out().checkError()) {
                throw new ShellException("cannot write the output to its file; check the free space");
            }
            return result;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) { // a command may throw anything
            var failure = ShellException.at(Template.decode(arguments.get(1).toString()), e);
            if (!modes.contains(Mode.TOLERANT)) {
                throw failure;
            }
            process.err().println(failure.getMessage());
            process.error(failure.code());
            return null;
        }
    }

    private @Nullable Object run(CommandSession session, Set<Mode> modes, List<Object> words) throws Exception {
        if (words.getFirst() instanceof Function expression) {
            var result = expression.execute(session, null);
            return modes.contains(Mode.PRINT) ? print(session, result) : result;
        }
        var all = modes.contains(Mode.TEMPLATE) ? Template.fill(words, modes.contains(Mode.STRICT)) : words;
        var name = all.getFirst().toString();
        var arguments = new ArrayList<Object>(all.subList(1, all.size()));
        if (name.equals("cat")) {
            // Felix takes URIs, in which # and % have a meaning.
            arguments.replaceAll(file -> regularFile(file).toUri().toString());
        }
        boolean kvorums = modes.contains(Mode.TEMPLATE) && !TEXT_TOOLS.contains(name);
        var command = find(session, kvorums ? ShellHelp.scoped(name) : name);
        if (kvorums && modes.contains(Mode.VALUE)) {
            return valueOf(session, command, arguments);
        }
        var result = name.equals("grep") && streams != null
                ? ExactLines.filter(streams, () -> command.execute(session, arguments))
                : command.execute(session, arguments);
        if (!modes.contains(Mode.PRINT) || name.equals("format")) {
            return result;
        }
        return print(session, unprinted(result, CONDITIONS.contains(name)));
    }

    private static Function find(CommandSession session, String name) {
        if (session.get(name) instanceof Function command) {
            return command;
        }
        if (!name.contains(":") && session.get("*:" + name) instanceof Function command) {
            return command;
        }
        throw new ShellException(
                ShellSession.ENDS.contains(name)
                        ? name + " ends the session only on a line of its own; to fail a script, use throw MESSAGE"
                        : ShellHelp.unknown(name));
    }

    private @Nullable Object valueOf(CommandSession session, Function command, List<Object> arguments)
            throws Exception {
        var process = Process.Utils.current();
        results.put(process, Optional::empty);
        try {
            var returned = command.execute(session, arguments);
            var offered = results.getOrDefault(process, Optional::empty).get();
            offered.ifPresent(result -> limit.charge(Item.bytesOf(result)));
            return offered.isPresent() ? offered.get() : returned;
        } finally {
            results.remove(process);
        }
    }

    /** Removes what the commands in a block have printed themselves. */
    private static @Nullable Object unprinted(@Nullable Object result, boolean ofCondition) {
        if (result instanceof Item || result instanceof Item.Items || (ofCondition && result instanceof Boolean)) {
            return null;
        }
        if (ofCondition && result instanceof Collection<?> all) {
            var rest = new ArrayList<>();
            all.forEach(each -> Optional.ofNullable(unprinted(each, true)).ifPresent(rest::add));
            return rest.isEmpty() ? null : rest;
        }
        return result;
    }

    private static @Nullable Object print(CommandSession session, @Nullable Object result) {
        if (result != null) {
            var text = session.format(result, Converter.INSPECT).toString();
            Process.Utils.current().out().println(text.stripTrailing());
        }
        return null;
    }

    /** Runs {@code source}. That of Felix would bypass the translation, and replace bytes that are not UTF-8. */
    static @Nullable Object source(CommandSession session, List<Object> arguments) throws Exception {
        if (arguments.isEmpty()) {
            throw new ShellException(ShellHelp.misused("source"));
        }
        var file = regularFile(arguments.getFirst());
        var program = Script.translate(read(file), file.toString(), name -> isOwn(session, name));
        var closure = (Function) session.execute("{ " + program + " }");
        return closure.execute(session, arguments.subList(1, arguments.size()));
    }

    private static String read(Path file) throws IOException {
        return TextFiles.decode(file.toString(), Files.readAllBytes(file));
    }

    /** A device or a named pipe may never end, and its read cannot be interrupted. */
    private static Path regularFile(Object name) {
        var file = Path.of(String.valueOf(name));
        if (!Files.isRegularFile(file)) {
            throw new ShellException(file.toAbsolutePath() + " is not a regular file that the member can read");
        }
        return file;
    }
}
