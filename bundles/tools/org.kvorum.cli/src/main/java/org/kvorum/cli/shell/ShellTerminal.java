// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.shell;

import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.reader.impl.LineReaderImpl;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.shell.ShellConnection.ShellUser;

/** The terminal of the process, with line editing, completion and a history. Not thread-safe. */
public final class ShellTerminal implements Closeable {
    private final Terminal terminal;
    private final LineReaderImpl reader;

    /**
     * Opens the terminal.
     *
     * @param history the file for the history; lines with passwords and lines that begin with a space are omitted
     */
    public ShellTerminal(Optional<Path> history) throws IOException {
        // JLine looks for its providers there
        Thread.currentThread().setContextClassLoader(Terminal.class.getClassLoader());
        terminal = TerminalBuilder.builder()
                .name("kvorum")
                .system(true)
                .dumb(true)
                .encoding(StandardCharsets.UTF_8)
                .build();
        reader = (LineReaderImpl) LineReaderBuilder.builder()
                .terminal(terminal)
                // only for completion: quotes, backslashes and exclamation marks must reach the session unchanged
                .parser(new DefaultParser().quoteChars(new char[0]).escapeChars(new char[0]))
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .option(LineReader.Option.BRACKETED_PASTE, false)
                .option(LineReader.Option.INSERT_TAB, false)
                .option(LineReader.Option.AUTO_FRESH_LINE, true)
                .build();
        history.ifPresent(file -> {
            reader.setVariable(LineReader.HISTORY_FILE, file);
            reader.setVariable(LineReader.HISTORY_IGNORE, "*user *");
        });
    }

    /** Returns the streams of this terminal, for a session. */
    public ShellUser user() {
        return new ShellUser(
                new StandardStreams(new Keyboard(reader), terminal.output(), terminal.output()), this::password);
    }

    /** Returns the width; 0 if it is unknown. */
    public int columns() {
        return terminal.getColumns();
    }

    /** Lets the terminal ignore Ctrl-Z. */
    public void ignoreSuspend() {
        terminal.handle(Terminal.Signal.TSTP, signal -> {});
    }

    /**
     * Reads and runs lines, until the user ends the session or it is closed.
     *
     * @param ctrlD what Ctrl-D does, such as {@code exits}
     * @param closed checked after each line, and when the thread is interrupted
     */
    public void serve(ShellConnection shell, String ctrlD, BooleanSupplier closed) throws IOException {
        terminal.writer()
                .println(shell.greeting() + "\nTab completes, Ctrl-C interrupts a command, and Ctrl-D " + ctrlD + ".");
        terminal.handle(Terminal.Signal.INT, signal -> shell.interrupt());
        // a key that ends with a slash may continue
        reader.setCompleter((_, line, candidates) -> shell.candidates(
                        line.words().subList(0, line.wordIndex()), line.word())
                .forEach(word ->
                        candidates.add(new Candidate(word, word, null, null, null, null, !word.endsWith("/")))));
        for (boolean more = true; more && !closed.getAsBoolean(); ) {
            try {
                var text = reader.readLine("kvorum> ");
                int code;
                while ((code = shell.execute(text, columns())) == ShellConnection.INCOMPLETE) {
                    text += "\n" + reader.readLine("> ");
                }
                more = code != ShellConnection.ENDED;
            } catch (UserInterruptException e) {
                // Ctrl-C discards the line
            } catch (EndOfFileException e) {
                more = false;
            }
        }
    }

    private Optional<String> password(String prompt) {
        try {
            return Optional.of(reader.readLine(prompt, '\0'));
        } catch (UserInterruptException | EndOfFileException e) {
            terminal.raise(Terminal.Signal.INT);
            return Optional.empty();
        }
    }

    /** The input of commands such as {@code txn}: lines that the user can edit. */
    private static final class Keyboard extends InputStream {
        private final LineReader reader;
        private ByteArrayInputStream line = new ByteArrayInputStream(new byte[0]);

        Keyboard(LineReader reader) {
            this.reader = reader;
        }

        @Override
        public int read() throws IOException {
            return fill() ? line.read() : -1;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            return fill() ? line.read(bytes, offset, length) : -1;
        }

        private boolean fill() throws IOException {
            try {
                if (line.available() == 0) {
                    line = new ByteArrayInputStream((reader.readLine("> ") + "\n").getBytes(StandardCharsets.UTF_8));
                }
                return true;
            } catch (EndOfFileException e) {
                return false;
            } catch (UserInterruptException e) {
                // the reader has taken the signal that was meant for the command
                reader.getTerminal().raise(Terminal.Signal.INT);
                throw new InterruptedIOException("interrupted");
            }
        }
    }

    /** Restores the settings of the terminal. */
    @Override
    public void close() throws IOException {
        terminal.close();
    }
}
