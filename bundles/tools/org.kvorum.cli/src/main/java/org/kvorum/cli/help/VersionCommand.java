// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;

/** {@code version}: prints what etcdctl prints, since scripts depend on it. */
final class VersionCommand implements CommandHandler {
    static Subcommand command() {
        return Subcommand.of(
                Manual.of("version", "", "Show the version")
                        .details("Prints the version of the compatible etcdctl, because scripts expect that.")
                        .examples("kvorumctl version"),
                new VersionCommand());
    }

    @Override
    public int run(Invocation call) {
        call.output().line("etcdctl version: 3.7.5").print("API version: 3.7");
        return 0;
    }
}
