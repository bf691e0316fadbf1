// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.time.Duration;
import java.util.function.Function;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** The command {@code elections}. It uses only types of the JDK, because the bundle of the elections is optional. */
final class ElectionsCommand {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private ElectionsCommand() {}

    static Rows run(BundleContext context, Arguments words) {
        var subcommand = words.next("list");
        return switch (subcommand) {
            case "list" ->
                PlatformCommand.status(
                        context, "elections", "election", "leader", "token", "candidates", "this framework");
            case "transfer" -> transfer(context, words.last("NAME"));
            default -> throw new ShellException("unknown subcommand " + subcommand + "; use list or transfer NAME");
        };
    }

    @SuppressWarnings("unchecked") // the contract of the service property
    private static Rows transfer(BundleContext context, String name) {
        for (ServiceReference<?> service : PlatformCommand.services(context, Function.class, "(kvorum.transfer=*)")) {
            if (name.equals(service.getProperty("kvorum.transfer"))
                    && context.getService(service) instanceof Function<?, ?> transfer) {
                try {
                    var rows = new Rows("election", "new leader");
                    rows.add(name, ((Function<Duration, String>) transfer).apply(TIMEOUT));
                    return rows;
                } catch (IllegalStateException e) {
                    throw new ShellException("cannot transfer the leadership of " + name + ": " + e.getMessage());
                } finally {
                    context.ungetService(service);
                }
            }
        }
        throw new ShellException("this framework has no election " + name + "; 'elections' lists them");
    }
}
