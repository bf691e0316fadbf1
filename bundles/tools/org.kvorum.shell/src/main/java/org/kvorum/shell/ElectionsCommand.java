// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.kvorum.api.client.status.ElectionControl;
import org.osgi.framework.BundleContext;

/** The command {@code elections}. */
final class ElectionsCommand {
    private static final Duration TIMEOUT = Duration.ofSeconds(60), READ_TIMEOUT = Duration.ofSeconds(2);

    private ElectionsCommand() {}

    static Rows run(BundleContext context, Arguments words) {
        var subcommand = words.next("list");
        return switch (subcommand) {
            case "list" ->
                PlatformCommand.status(
                        context,
                        ElectionControl.class,
                        election -> Stream.of(row(election)),
                        "election",
                        "leader",
                        "token",
                        "candidates",
                        "this framework");
            case "transfer" -> transfer(context, words.last("NAME"));
            default -> throw new ShellException("unknown subcommand " + subcommand + "; use list or transfer NAME");
        };
    }

    private static List<?> row(ElectionControl election) {
        try {
            var standing = election.standing(READ_TIMEOUT);
            return List.of(
                    election.name(), standing.leader(), standing.token(), standing.candidates(), election.role());
        } catch (IllegalStateException e) {
            return List.of(election.name(), "?", "?", "?", election.role() + "; " + e.getMessage());
        }
    }

    private static Rows transfer(BundleContext context, String name) {
        for (var service : PlatformCommand.services(context, ElectionControl.class, null)) {
            var election = context.getService(service);
            try {
                if (election != null && election.name().equals(name)) {
                    return new Rows("election", "new leader").add(name, election.transfer(TIMEOUT));
                }
            } catch (IllegalStateException e) {
                throw new ShellException("cannot transfer the leadership of " + name + ": " + e.getMessage());
            } finally {
                context.ungetService(service);
            }
        }
        throw new ShellException("this framework has no election " + name + "; 'elections' lists them");
    }
}
