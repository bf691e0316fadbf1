// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import org.kvorum.cli.command.Call;
import org.kvorum.cli.command.Command;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Verb;
import org.kvorum.cli.flags.FlagTable;

final class OptionsVerb implements Verb {
    static Command command() {
        return Command.of(
                Manual.of("options", "", "List the flags that every command takes")
                        .examples("kvorumctl options"),
                new OptionsVerb());
    }

    @Override
    public int run(Call call) {
        call.output()
                .line(
                        "Every command takes these flags. Each can be set by an environment variable as well: --dial-timeout")
                .line("by ETCDCTL_DIAL_TIMEOUT.\n")
                .text(String.join("\n", FlagTable.of(call.inherited())).indent(2))
                .flush();
        return 0;
    }
}
