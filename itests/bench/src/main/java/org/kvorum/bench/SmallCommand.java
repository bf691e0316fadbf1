// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.util.List;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.Measurements;
import org.kvorum.bench.compare.Small;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the costs of a small installation. */
@Command(
        name = "small",
        description = "The costs of a nearly idle installation on a small machine. Each case starts a new cluster, and"
                + " warms up with a fixed number of requests. A round takes about three minutes for each server.")
final class SmallCommand extends CompareCommands.Base {
    @Option(names = "--rounds", paramLabel = "N", defaultValue = "1", description = "Rounds. Default: ${DEFAULT-VALUE}")
    private int rounds;

    @Option(
            names = "--cases",
            split = ",",
            paramLabel = "NAME",
            description =
                    "idle (three members; Kvorum with --auto-repair), writes (10 puts per second; nothing else may"
                            + " write to the device of --temp), restart (with 0.25"
                            + " CPU; needs root for a control group). Default: all")
    private List<Small.Case> cases = List.of(Small.Case.values());

    @Override
    int rounds() {
        return rounds;
    }

    @Override
    Measurements measure(Comparison comparison) throws IOException, InterruptedException {
        if (hasMembers()) {
            throw new IOException("each case has its own number of members: leave out --members");
        }
        return comparison.small(cases);
    }
}
