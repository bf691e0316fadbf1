// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.check;

import static org.kvorum.cli.flags.Flag.flag;
import static org.kvorum.cli.flags.Flag.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.text.GoQuote;

/** {@code check}. */
public final class CheckCommand {
    private static final Map<String, String> ALIASES =
            Map.of("small", "s", "medium", "m", "large", "l", "xLarge", "xl");

    private CheckCommand() {}

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.family(
                Manual.of("check", "", "Check performance and memory usage"),
                CheckPerf.command(),
                CheckDatascale.command());
    }

    /**
     * Returns the flags of a check.
     *
     * @param prefix the default of {@code --prefix}
     */
    static Flag[] flags(String prefix) {
        return new Flag[] {
            text("load", "s", "small, medium, large or extra large").taking("s|m|l|xl"),
            text("prefix", prefix, "key prefix for the test data; must contain no keys")
                    .taking("KEY"),
            flag("auto-compact", "compact the history afterwards"),
            flag("auto-defrag", "defragment the endpoints afterwards")
        };
    }

    static <T> T load(Invocation call, Map<String, T> loads) {
        String name = call.values().text("load");
        T load = loads.get(ALIASES.getOrDefault(name, name));
        if (load == null) {
            throw new CommandFailure(
                    CommandFailure.BAD_FEATURE, "--load must be s, m, l or xl, not " + GoQuote.quote(name));
        }
        return load;
    }

    /** Returns a line for each kind of error; empty if all writes succeeded. */
    static List<String> errors(Latencies latencies) {
        List<String> lines = new ArrayList<>();
        latencies.errors().forEach((error, count) -> lines.add("FAIL: ERROR(" + error + ") -> " + count));
        if (!lines.isEmpty()) {
            lines.add(0, "FAIL: too many errors");
        }
        return lines;
    }

    static void tell(Invocation call, List<String> lines) {
        lines.forEach(call.output()::line);
        call.output().flush();
    }
}
