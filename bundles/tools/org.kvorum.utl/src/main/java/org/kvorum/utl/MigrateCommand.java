// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.IOException;
import java.util.regex.Pattern;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.text.GoQuote;

/** {@code migrate}. */
final class MigrateCommand {
    private static final Pattern VERSION = Pattern.compile("([0-9]{1,9})\\.([0-9]{1,9})");

    private MigrateCommand() {}

    static Subcommand command() {
        return Subcommand.of(
                Manual.of("migrate", "", "Migrate the storage version of a stopped member to another etcd release")
                        .details("This does not change the cluster version; use 'kvorumctl downgrade' for that.")
                        .examples("kvorumutl migrate --data-dir m1 --target-version 3.6"),
                Tools.subcommand(MigrateCommand::run),
                MemberFlags.DATA_DIR,
                MemberFlags.WAL_DIR,
                Flag.text("target-version", "", "target etcd version, at least 3.5")
                        .taking("X.Y"),
                Flag.flag("force", "set a version that this release does not know; not recommended"));
    }

    private static int run(Invocation call, Tools tools) throws IOException {
        var flags = call.values();
        MemberFlags.require(flags, "data-dir", "target-version");
        var target = flags.text("target-version");
        var version = VERSION.matcher(target);
        var numbers = target.split("\\.", -1);
        if (numbers.length == 2) {
            for (var number : numbers) {
                if (!number.matches("[0-9]+")) {
                    throw CommandFailure.badArguments("failed to parse target version: strconv.ParseInt: parsing "
                            + GoQuote.quote(number) + ": invalid syntax");
                }
            }
        }
        if (!version.matches()) {
            throw CommandFailure.badArguments(
                    "wrong target version format, expected \"X.Y\", got " + GoQuote.quote(target));
        }
        int major = Integer.parseInt(version.group(1));
        int minor = Integer.parseInt(version.group(2));
        if (major < 3 || (major == 3 && minor < 5)) {
            throw CommandFailure.badArguments(
                    "target version " + GoQuote.quote(target) + " not supported. Minimal \"3.5\"");
        }
        var migration = tools.whenReleased(
                () -> tools.maintenance().migrate(MemberFlags.stopped(flags), major, minor, flags.is("force")));
        var log = new ConsoleLog(call, MigrateCommand.class);
        migration.steps().forEach(step -> log.info("updated storage version", "new-storage-version", step));
        if (!migration.forcedDespite().isEmpty()) {
            log.info("normal migrate failed, trying with force", "error", migration.forcedDespite());
            if (major == 3 && minor == 5) {
                log.warn("forcefully cleared storage version");
            } else {
                log.warn("forcefully set storage version", "storage-version", target);
            }
        } else if (migration.steps().isEmpty()) {
            log.info("storage version up-to-date", "storage-version", target);
        }
        return 0;
    }
}
