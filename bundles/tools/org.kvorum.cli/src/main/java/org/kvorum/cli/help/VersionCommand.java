// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import org.kvorum.api.member.KvorumBuild;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;

/** {@code version}: prints what etcd's command prints, since scripts depend on it, and then Kvorum's version. */
public final class VersionCommand implements CommandHandler {
    private final String compatible;

    private VersionCommand(String compatible) {
        this.compatible = compatible;
    }

    /**
     * Returns the subcommand.
     *
     * @param suffix the end of the executable's name: {@code ctl} or {@code utl}
     */
    public static Subcommand command(String suffix) {
        return Subcommand.of(
                Manual.of("version", "", "Show the version")
                        .details("Prints the version of the compatible etcd" + suffix
                                + ", then the version and the commit of Kvorum.")
                        .examples("kvorum" + suffix + " version"),
                new VersionCommand("etcd" + suffix));
    }

    @Override
    public int run(Invocation call) {
        var version = KvorumMember.ETCD_VERSION;
        call.output()
                .line(compatible + " version: " + version)
                .line("API version: " + version.substring(0, version.lastIndexOf('.')))
                .print("Kvorum version: " + KvorumBuild.CURRENT.text());
        return 0;
    }
}
