// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.config.MemberDefinitions;
import org.kvorum.settings.Setting;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;

/** The shell at the terminal, enabled by {@code --shell}. */
@Component(
        service = {},
        immediate = true)
public final class TerminalShell {
    private final ShellSessions sessions;
    private final Runnable exit;
    private @Nullable TerminalSession session;

    /**
     * Creates the component.
     *
     * @param exit exits the process; a framework that also runs other applications does not have it
     */
    @Activate
    public TerminalShell(
            @Reference ShellSessions sessions,
            @Reference(target = "(kvorum.exit=true)", cardinality = ReferenceCardinality.OPTIONAL) @Nullable
                    IntConsumer exit) {
        this.sessions = sessions;
        this.exit = exit == null ? () -> {} : () -> exit.accept(0);
    }

    /** Opens the terminal if the flag is set. */
    @Activate
    void start(BundleContext context) {
        if (Boolean.parseBoolean(context.getProperty(MemberDefinitions.PREFIX + Setting.SHELL.flag()))) {
            session = TerminalSession.start(sessions, exit);
        }
    }

    @Deactivate
    void close() {
        if (session != null) {
            session.close();
        }
    }
}
