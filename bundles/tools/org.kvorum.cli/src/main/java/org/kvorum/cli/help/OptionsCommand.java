// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.FlagTable;

final class OptionsCommand implements CommandHandler {
    static Subcommand command() {
        return Subcommand.of(
                Manual.of("options", "", "List the global flags").examples("kvorumctl options"), new OptionsCommand());
    }

    @Override
    public int run(Invocation call) {
        call.output()
                .line("Every command accepts these flags. Each can also be set with an environment variable:"
                        + " --dial-timeout")
                .line("with ETCDCTL_DIAL_TIMEOUT.\n")
                .text(String.join("\n", FlagTable.of(call.inherited())).indent(2))
                .flush();
        return 0;
    }
}
