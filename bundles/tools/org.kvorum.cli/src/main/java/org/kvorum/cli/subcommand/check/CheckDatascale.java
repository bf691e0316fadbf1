// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.check;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.command.TerminalProgress;

/**
 * {@code check datascale}: writes many keys, and measures how much memory the member needs for them.
 *
 * <p>The loads and the result lines are those of etcdctl.
 */
final class CheckDatascale implements CommandHandler {
    private static final Map<String, Load> LOADS = Map.of(
            "s", new Load(10_000, 50),
            "m", new Load(100_000, 200),
            "l", new Load(1_000_000, 500),
            "xl", new Load(3_000_000, 1000));

    private static final CheckKeys.Sizes SIZES = new CheckKeys.Sizes(512, 512);
    private static final Duration DELETION = Duration.ofMinutes(10);
    private static final double MEBIBYTE = 1024 * 1024;

    private final Map<String, Load> loads;

    /**
     * The size of a check.
     *
     * @param pairs the number of keys
     * @param clients the number of concurrent writes
     */
    record Load(int pairs, int clients) {}

    /** Creates the command with the loads for {@code --load}. */
    CheckDatascale(Map<String, Load> loads) {
        this.loads = Map.copyOf(loads);
    }

    static Subcommand command() {
        return Subcommand.of(
                Manual.of("datascale", "", "Measure memory usage for a number of keys")
                        .details("""
                                Writes 10,000 keys of 1 KiB (m: 100,000, l: 1,000,000, xl: 3,000,000), compares the memory
                                of the first endpoint before and after, and deletes them.
                                """)
                        .examples("""
                                kvorumctl check datascale
                                kvorumctl check datascale --load m --auto-compact --auto-defrag
                                """),
                new CheckDatascale(LOADS),
                CheckCommand.flags("/etcdctl-check-datascale/"));
    }

    @Override
    public int run(Invocation call) {
        Load load = CheckCommand.load(call, loads);
        var keys = new CheckKeys(call, SIZES, DELETION);
        keys.requireNone();
        double before = residentBytes(call, "before");
        call.output()
                .print("Start data scale check for work load [" + load.pairs() + " key-value pairs, " + SIZES.sum()
                        + " bytes per key-value, " + load.clients() + " concurrent clients].");
        var latencies = new Latencies();
        try (var writers = new Writers(call, load.clients(), latencies)) {
            write(call, load, keys, writers);
        }
        double after;
        try {
            after = call.stopped() ? before : residentBytes(call, "after");
        } finally {
            keys.clear();
        }
        if (call.stopped()) {
            return INTERRUPTED_BY_SIGNAL;
        }
        List<String> errors = CheckCommand.errors(latencies);
        String used = String.format(Locale.ROOT, "%.2f", (after - before) / MEBIBYTE);
        CheckCommand.tell(
                call, errors.isEmpty() ? List.of("PASS: Approximate system memory used : " + used + " MB.") : errors);
        return errors.isEmpty() ? 0 : CommandFailure.ERROR;
    }

    private static void write(Invocation call, Load load, CheckKeys keys, Writers writers) {
        try (var bar = new TerminalProgress(call, load.pairs())) {
            for (int i = 1; i <= load.pairs() && writers.put(keys.next()); i++) {
                bar.show(i);
            }
        }
    }

    /**
     * Fails with an empty string if the metric is missing, since the reason is printed to standard output, as etcdctl
     * does.
     */
    private static double residentBytes(Invocation call, String when) {
        OptionalDouble bytes = ResidentMemory.of(call, call.client().endpoints().get(0));
        if (bytes.isEmpty()) {
            call.output().print("FAIL: Could not read " + ResidentMemory.NAME + " " + when + " the put operations.");
            throw new CommandFailure(CommandFailure.ERROR, "");
        }
        return bytes.getAsDouble();
    }
}
