// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import org.kvorum.cli.command.Call;
import org.kvorum.cli.command.Command;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Verb;

/** {@code help}: shows what {@code COMMAND --help} shows. */
record HelpVerb(Program commands) implements Verb {
    static Command command(Program commands) {
        return Command.of(Manual.of("help", "[COMMAND]", "Explain a command").examples("""
                        kvorumctl help defrag
                        kvorumctl help snapshot
                        """), new HelpVerb(commands));
    }

    @Override
    public int run(Call call) {
        Route route = Route.of(commands, call.arguments(), call.inherited());
        var help = new Help(call.program(), commands, call.inherited());
        if (!route.rest().isEmpty()) {
            throw help.unknown(route.path(), route.rest().get(0));
        }
        call.output().text(help.of(route.path())).flush();
        return 0;
    }
}
