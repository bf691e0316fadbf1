// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.CommandSessionListener;
import org.kvorum.cli.Commands;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares Gogo's sessions: Kvorum's commands win over others of the same name, such as {@code watch}, unless the user
 * has set {@code SCOPE}, and the Tab key completes their arguments. The prompt is the same as that of
 * {@link ConsoleSession}.
 */
@Component
public final class SessionSetup implements CommandSessionListener {
    private static final Logger LOG = LoggerFactory.getLogger(SessionSetup.class);
    private static final String SCOPE = "SCOPE";

    /**
     * The value of {@code SCOPE} after the profile of Gogo's terminal has run. Sessions without a terminal run no
     * profile and have no value.
     */
    private static final String OF_THE_PROFILE = "gogo:*";

    private static final String PROMPT = "prompt";
    private static final String PROMPT_OF_THE_PROFILE = "g! ";
    private static final String NEXT_PROMPT = "secondary-prompt-pattern";

    /**
     * This one is padded to the width of the prompt, which never ends at a terminal without a size, such as that of a
     * detached container.
     */
    private static final String NEXT_PROMPT_OF_THE_PROFILE = "%M%P > ";

    private static final String CANDIDATES = ".kvorum.candidates";

    private final Candidates candidates;

    /** Creates the listener. */
    @Activate
    public SessionSetup(@Reference Targets targets) {
        candidates = new Candidates(Commands.ofShell(), targets);
    }

    @Override
    public void beforeExecute(CommandSession session, CharSequence line) {
        if (session.get(SCOPE) == null) {
            session.put(SCOPE, "kvorum:" + OF_THE_PROFILE);
        }
    }

    @Override
    public void afterExecute(CommandSession session, CharSequence line, Exception failure) {}

    /** Called after the profile, before the first prompt. */
    @Override
    public void afterExecute(CommandSession session, CharSequence line, Object result) {
        if (OF_THE_PROFILE.equals(session.get(SCOPE))) {
            session.put(SCOPE, "kvorum:" + OF_THE_PROFILE);
            if (PROMPT_OF_THE_PROFILE.equals(session.get(PROMPT))) {
                session.put(PROMPT, ConsoleSession.PROMPT);
            }
            if (NEXT_PROMPT_OF_THE_PROFILE.equals(session.get(NEXT_PROMPT))) {
                session.put(NEXT_PROMPT, "> ");
            }
            session.put(CANDIDATES, candidates);
            complete(session);
        }
    }

    private void complete(CommandSession session) {
        var script = new StringBuilder();
        candidates.options().forEach((command, options) -> {
            var complete = "complete -c kvorum:" + command;
            script.append(complete)
                    .append(" -a '${" + CANDIDATES + "} of ($.commandLine words) ($.commandLine wordIndex)'\n");
            options.forEach(option ->
                    script.append(complete).append(" -l ").append(option).append('\n'));
        });
        try {
            session.execute(script);
        } catch (Exception e) { // the command may throw anything; the terminal works without completion
            LOG.atDebug().setCause(e).log("cannot set up completion");
        }
    }
}
