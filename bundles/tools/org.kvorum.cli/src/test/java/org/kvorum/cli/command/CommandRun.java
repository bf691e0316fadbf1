// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kvorum.cli.BareHost;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Execution;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.Stop;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.GlobalFlags;
import org.kvorum.cli.flags.WordReader;

/** Runs a command against a real server. */
public final class CommandRun {
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private OutputStream output = written;
    public final Stop stop = new Stop();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private final List<String> words;
    private boolean terminal;
    private Optional<String> page = Optional.empty();

    /**
     * Creates a run.
     *
     * @param endpoint the server
     * @param words the flags and arguments
     */
    public CommandRun(String endpoint, String... words) {
        this.words = new ArrayList<>(List.of("--command-timeout", "1m", "--endpoints", endpoint));
        this.words.addAll(List.of(words));
    }

    /** Pretends that the output is a terminal. */
    public CommandRun atTerminal() {
        terminal = true;
        return this;
    }

    /** Answers every HTTP request with this page. */
    public CommandRun withPage(String text) {
        page = Optional.of(text);
        return this;
    }

    /** Makes every write to the output fail. */
    public CommandRun mute() {
        output = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("No space left on device");
            }
        };
        return this;
    }

    /** Returns the call for a command; the caller closes it. */
    public Invocation call(Subcommand command) {
        List<Flag> global = GlobalFlags.ofExecutable();
        List<Flag> all = new ArrayList<>(global);
        all.addAll(command.flags());
        var streams = new StandardStreams(InputStream.nullInputStream(), output, errors);
        var execution = new Execution(
                flags -> new PlainConnections(flags.list("endpoints"), page), streams, new TestHost(terminal), stop);
        try {
            return new Invocation("kvorumctl", execution, new WordReader(all).read(words), words, global);
        } catch (CommandFailure wrong) {
            throw new AssertionError(wrong);
        }
    }

    /** Runs a command and returns its exit code. */
    public int run(Subcommand command, CommandHandler subcommand) {
        try (Invocation call = call(command)) {
            return subcommand.run(call);
        } catch (CommandFailure failure) {
            errors.writeBytes(("Error: " + failure.text() + "\n").getBytes(StandardCharsets.UTF_8));
            return failure.code();
        }
    }

    public String output() {
        return written.toString(StandardCharsets.UTF_8);
    }

    public String errors() {
        return errors.toString(StandardCharsets.UTF_8);
    }

    private static final class TestHost extends BareHost {
        private final boolean terminal;

        TestHost(boolean terminal) {
            this.terminal = terminal;
        }

        @Override
        public boolean isTerminal() {
            return terminal;
        }
    }
}
