// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.IOError;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.kvorum.cli.shell.ShellTerminal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The session at the member's own terminal, on its own thread. */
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
        session.thread.start();
        return session;
    }

    private void run() {
        try (var terminal = new ShellTerminal(Optional.empty());
                var session = sessions.open(terminal.user())) {
            // suspending the process would look like a failure to the cluster
            terminal.ignoreSuspend();
            terminal.serve(session, "stops the member", () -> closed);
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
