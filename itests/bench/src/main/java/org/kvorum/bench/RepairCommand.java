// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.Loads;
import org.kvorum.bench.compare.Measurements;
import org.kvorum.bench.compare.Repairs;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "repair",
        description =
                "The time that a filled cluster with --auto-repair needs for an emptied directory, a corrupt store"
                        + " and a slow leader, and the puts to the other members that fail meanwhile. Not for etcd.")
final class RepairCommand extends CompareCommands.Base {
    private static final int VALUE_BYTES = 256;
    private static final int FILL_BATCH = 100;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "3",
            description = "Rounds; each begins with a new cluster. Default: ${DEFAULT-VALUE}")
    private int rounds;

    @Option(
            names = "--key-space",
            paramLabel = "N",
            defaultValue = "1000000",
            description = "Number of keys. Default: ${DEFAULT-VALUE}")
    private long keySpace;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            defaultValue = "2ms",
            description = "Interval between two puts to each of the other members. Default: ${DEFAULT-VALUE}")
    private Duration interval = Duration.ZERO;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "5s",
            description = "Timeout of a put. Default: ${DEFAULT-VALUE}")
    private Duration timeout = Duration.ZERO;

    @Option(
            names = "--delay",
            paramLabel = "TIME",
            defaultValue = "500ms",
            description = "Delay of each sync of the slow leader. Default: ${DEFAULT-VALUE}")
    private Duration delay = Duration.ZERO;

    @Override
    int rounds() {
        return rounds;
    }

    @Override
    int members() {
        return hasMembers() ? super.members() : 3;
    }

    @Override
    Loads loads() {
        return new Loads(keySpace, VALUE_BYTES, FILL_BATCH, Duration.ZERO, Duration.ZERO);
    }

    @Override
    List<String> argumentsOfAll() {
        return Stream.concat(super.argumentsOfAll().stream(), Stream.of("--auto-repair", "--replace-if-empty"))
                .toList();
    }

    @Override
    Measurements measure(Comparison comparison) throws IOException, InterruptedException {
        return comparison.repairs(new Repairs(interval, timeout, delay, VALUE_BYTES));
    }
}
