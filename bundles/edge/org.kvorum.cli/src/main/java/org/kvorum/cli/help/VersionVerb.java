// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import org.kvorum.cli.command.Call;
import org.kvorum.cli.command.Command;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Verb;

/** {@code version}: prints what etcdctl prints, since scripts depend on it. */
final class VersionVerb implements Verb {
    static Command command() {
        return Command.of(
                Manual.of("version", "", "Show the version")
                        .details("It is the version of the compatible etcdctl, since scripts expect that.")
                        .examples("kvorumctl version"),
                new VersionVerb());
    }

    @Override
    public int run(Call call) {
        call.output().line("etcdctl version: 3.7.5").line("API version: 3.7").flush();
        return 0;
    }
}
