// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.ByteArrayInputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads lines at the terminal, with completion and a history. The history is not stored, because lines contain values
 * and passwords.
 */
final class TerminalSession {
    private static final Logger LOG = LoggerFactory.getLogger(TerminalSession.class);

    /** How long a stop waits until the terminal settings are restored. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final ShellSessions sessions;
    private final Runnable end;
    private final Thread thread = new Thread(this::run, "kvorum-terminal");
    private volatile boolean closed;

    private TerminalSession(ShellSessions sessions, Runnable end) {
        this.sessions = sessions;
        this.end = end;
    }

    /**
     * Starts a session on its own thread.
     *
     * @param end called when the user ends the session
     */
    static TerminalSession start(ShellSessions sessions, Runnable end) {
        var session = new TerminalSession(sessions, end);
        session.thread.setDaemon(true);
        // JLine looks for its providers there
        session.thread.setContextClassLoader(Terminal.class.getClassLoader());
        session.thread.start();
        return session;
    }

    private void run() {
        try (var terminal = TerminalBuilder.builder()
                .name("kvorum")
                .system(true)
                .dumb(true)
                .encoding(StandardCharsets.UTF_8)
                .build()) {
            var reader = reader(terminal);
            try (var session = sessions.open(new Keyboard(reader), terminal.output())) {
                session.print("Tab completes, Ctrl-C interrupts a command, and Ctrl-D stops the member.");
                session.askPasswordsWith(prompt -> password(reader, prompt));
                terminal.handle(Terminal.Signal.INT, signal -> session.interrupt());
                // suspending the process would look like a failure to the cluster
                terminal.handle(Terminal.Signal.TSTP, signal -> {});
                serve(reader, session);
            }
        } catch (IOException | IOError | IllegalStateException e) {
            if (!closed) {
                LOG.atError().setCause(e).log("the terminal shell failed; the member continues without it");
            }
            return;
        }
        if (!closed) {
            LOG.info("the terminal shell exited; shutting down");
            end.run();
        }
    }

    private LineReader reader(Terminal terminal) {
        return LineReaderBuilder.builder()
                .terminal(terminal)
                // only for completion: quotes, backslashes and exclamation marks must reach the session unchanged
                .parser(new DefaultParser().quoteChars(new char[0]).escapeChars(new char[0]))
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .option(LineReader.Option.BRACKETED_PASTE, false)
                .option(LineReader.Option.INSERT_TAB, false)
                .option(LineReader.Option.AUTO_FRESH_LINE, true)
                .completer((unused, line, candidates) -> sessions.candidates(
                                line.words().subList(0, line.wordIndex()), line.word())
                        .forEach(word -> candidates.add(new Candidate(word))))
                .build();
    }

    private void serve(LineReader reader, ShellSession session) {
        for (boolean more = true; more && !closed; ) {
            try {
                more = session.execute(reader.readLine(ShellSession.PROMPT));
            } catch (UserInterruptException e) {
                // Ctrl-C discards the line
            } catch (EndOfFileException e) {
                more = false;
            }
        }
    }

    private static String password(LineReader reader, String prompt) {
        try {
            return reader.readLine(prompt, '\0');
        } catch (UserInterruptException | EndOfFileException e) {
            throw new ShellException("interrupted");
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

    /** Ends the session without exiting the process. */
    void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join(TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
