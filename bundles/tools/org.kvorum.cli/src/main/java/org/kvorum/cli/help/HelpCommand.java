// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;

/** {@code help}: shows what {@code COMMAND --help} shows. */
record HelpCommand(CommandTree commands) implements CommandHandler {
    static Subcommand command(CommandTree commands) {
        return Subcommand.of(
                Manual.of("help", "[COMMAND]", "Show help for a command").examples("""
                        kvorumctl help defrag
                        kvorumctl help snapshot
                        """), new HelpCommand(commands));
    }

    @Override
    public int run(Invocation call) {
        CommandResolver route = CommandResolver.of(commands, call.arguments(), call.inherited());
        var help = new Help(call.executable(), commands, call.inherited());
        if (!route.rest().isEmpty()) {
            throw help.unknown(route.path(), route.rest().get(0));
        }
        call.output().text(help.of(route.path())).flush();
        return 0;
    }
}
