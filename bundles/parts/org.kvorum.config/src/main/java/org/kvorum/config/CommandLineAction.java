// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.util.List;
import org.kvorum.settings.MemberSettings;
import org.osgi.annotation.versioning.ProviderType;

/** The action that a command line requests. */
@ProviderType
public sealed interface CommandLineAction {
    /**
     * A member shall run.
     *
     * @param settings every setting, checked
     * @param notices lines for the log, in order
     */
    record Run(MemberSettings settings, List<Notice> notices) implements CommandLineAction {
        public Run {
            notices = List.copyOf(notices);
        }
    }

    /** Print {@link HelpText} and exit with status 0. */
    record Help() implements CommandLineAction {}

    /** Print the version and exit with status 0. */
    record Version() implements CommandLineAction {}

    /**
     * The command line is invalid: print the reason and the usage as plain text, and exit with status 2.
     *
     * @param reason one line; a second one may suggest a flag
     */
    record Misuse(String reason) implements CommandLineAction {}

    /**
     * The settings contradict each other or are out of bounds: log the notices and exit with status 1.
     *
     * @param notices log messages; the last one contains the reason
     */
    record Refusal(List<Notice> notices) implements CommandLineAction {
        public Refusal {
            notices = List.copyOf(notices);
        }
    }
}
