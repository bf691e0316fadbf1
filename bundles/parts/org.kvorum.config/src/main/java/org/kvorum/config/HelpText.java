// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.util.EnumSet;
import org.kvorum.settings.Setting;

/** The output of {@code --help}. */
public final class HelpText {
    private HelpText() {}

    /** Returns the usage lines, which are also printed after an invalid command line. */
    public static String usage() {
        return """
                Usage:

                  etcd [flags]
                    Start a member.

                  etcd --version
                    Show the version.

                  etcd -h | --help
                    Show all flags.

                  etcd --config-file
                    Path to a configuration file. All other flags and environment variables are then ignored.
                """;
    }

    /** Returns every flag, by groups. */
    public static String flags() {
        var text = new StringBuilder();
        for (var group : EnumSet.complementOf(EnumSet.of(Setting.Group.REMOVED))) {
            text.append('\n').append(group.title()).append(":\n");
            for (var setting : Setting.all()) {
                if (setting.group() == group) {
                    text.append(
                            "  " + setting + " '" + FlagSyntax.defaultOf(setting) + "'\n    " + setting.help() + "\n");
                }
            }
        }
        return text.toString();
    }
}
