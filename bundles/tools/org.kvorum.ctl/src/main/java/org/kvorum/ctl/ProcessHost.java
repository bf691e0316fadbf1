// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import java.io.Console;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.CommandHost;
import org.kvorum.cli.ProcessRunner;
import org.kvorum.cli.RawArguments;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.command.Lines;
import org.kvorum.cli.text.BufferedOutput;

final class ProcessHost implements CommandHost {
    private final Map<String, String> variables;
    private final StandardStreams streams;
    private final ProcessRunner children = new ChildProcesses();
    private volatile boolean prompting;

    ProcessHost(Map<String, String> variables, StandardStreams streams) {
        this.streams = streams;
        this.variables = Map.copyOf(variables);
    }

    @Override
    public Map<String, String> variables() {
        return variables;
    }

    @Override
    public Instant now() {
        return Instant.now();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    /** The start script sets the property: Java cannot ask this about standard error. */
    @Override
    public boolean isErrorTerminal() {
        return Boolean.getBoolean("kvorumctl.terminal");
    }

    @Override
    public Optional<ProcessRunner> processRunner() {
        return Optional.of(children);
    }

    @Override
    public Optional<String> waitReason(String endpoint, Duration timeout) {
        return LocalMember.at(endpoint).map(member -> member.waitReason(timeout));
    }

    /**
     * Java has a console only if both input and output are a terminal. Otherwise this reads a line of standard input,
     * as etcdctl does. The prompt goes to standard error, so that it is seen, and is not part of the result.
     */
    @Override
    @SuppressWarnings("SystemConsoleNull") // since Java 25, it is null again without a terminal
    public Optional<String> askPassword(String prompt) {
        Console console = System.console();
        if (console != null) {
            return Optional.ofNullable(console.readPassword("%s", prompt)).map(String::new);
        }
        // for Ctrl-C at the prompt
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            if (prompting) {
                stty("echo");
            }
        }));
        prompting = true;
        try {
            if (!stty("-echo")) {
                return Optional.empty();
            }
            var errors = new BufferedOutput(streams.errors());
            errors.text(prompt).flush();
            var line = Lines.bytes(streams.input(), Integer.MAX_VALUE);
            errors.print("");
            return line.length == 0
                    ? Optional.empty()
                    : Optional.of(RawArguments.text(line).strip());
        } catch (IOException e) {
            throw new CommandFailure(CommandFailure.IO, "cannot read the password: " + e.getMessage());
        } finally {
            stty("echo");
            prompting = false;
        }
    }

    /** Changes the terminal of standard input, if it is one. Returns false if there is no such program. */
    private static boolean stty(String setting) {
        try {
            new ProcessBuilder("stty", setting)
                    .redirectInput(ProcessBuilder.Redirect.INHERIT)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .onExit()
                    .join();
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
