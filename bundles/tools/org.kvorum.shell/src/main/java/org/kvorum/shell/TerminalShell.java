// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.IOError;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.cli.shell.ShellTerminal;
import org.kvorum.config.MemberDefinitions;
import org.kvorum.settings.Setting;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The shell at the terminal, enabled by {@code --shell}. */
@Component(
        service = {},
        immediate = true)
public final class TerminalShell {
    private static final Logger LOG = LoggerFactory.getLogger(TerminalShell.class);

    /** How long a stop waits until the terminal settings are restored. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final ShellSessions sessions;
    private final Runnable exit;
    private final Thread thread = new Thread(this::run, "kvorum-terminal");
    private volatile boolean closed;

    /**
     * Creates the component.
     *
     * @param exit exits the process; a framework that also runs other applications does not have it
     */
    @Activate
    public TerminalShell(
            @Reference(name = "sessions") ShellSessions sessions,
            @Reference(name = "exit", target = "(kvorum.exit=true)", cardinality = ReferenceCardinality.OPTIONAL)
                    @Nullable
                    IntConsumer exit) {
        this.sessions = sessions;
        this.exit = exit == null ? () -> {} : () -> exit.accept(0);
    }

    /** Opens the terminal, on its own thread, if the flag is set. */
    @Activate
    void start(BundleContext context) {
        if (Boolean.parseBoolean(context.getProperty(MemberDefinitions.PREFIX + Setting.SHELL.flag()))) {
            thread.setDaemon(true);
            thread.start();
        }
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
            exit.run();
        }
    }

    /** Ends the session without exiting the process. */
    @Deactivate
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
