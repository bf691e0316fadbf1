// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.Large;
import org.kvorum.bench.compare.Measurements;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "large",
        description = {
            "The costs of one member with many pods of 10 kB, each with five versions. One store grows"
                    + " from size to size. The row 'fill' has its disk and memory; RSS includes mapped files, and"
                    + " its peak is that since the process began. Then, as --measure selects:",
            "  page: the mean of 40 reads of 500 keys, from random places.",
            "  stream, hash: the third RangeStream of all pods, and the third HashKV.",
            "  backup: a snapshot that is discarded; disk is the most that is needed in addition.",
            "  member: a new learner until it has caught up; CPU and additional disk of both members,"
                    + " memory of the new one. Below 0.5 GB it gets the log instead of a snapshot.",
            "  start: from a start after kill -9 under writes until a linearizable read is answered.",
            "  compaction: the rate of 64 writing clients while half of the history is compacted, against"
                    + " that before.",
            "",
            "With bbolt, the disk must have room for about 1.5 times the largest size, and for 3 times with 'member'.",
            ""
        })
final class LargeCommand extends PodCommand {

    /** Half of the pods of a smaller store do not fill a page. */
    private static final double GIGABYTES_MIN = 0.1;

    @Option(
            names = "--gigabytes",
            paramLabel = "N",
            split = ",",
            defaultValue = "1",
            description = "The sizes: the values of all stored versions, in 10^9 bytes. Default: ${DEFAULT-VALUE}")
    private List<Double> gigabytes = List.of();

    @Option(
            names = "--measure",
            paramLabel = "NAME",
            split = ",",
            arity = "0..1",
            defaultValue = "page,stream,hash,backup,member,start,compaction",
            description = "The measurements after each fill; without a name, none. Default: ${DEFAULT-VALUE}")
    private List<Large.Part> parts = List.of();

    @Option(
            names = "--small-keys",
            description = "At the end, add a million keys with values of 100 B, and read them with RangeStream during"
                    + " writes. Cold is the first stream, warm the mean of streams 6 to 10")
    private boolean smallKeys;

    @Override
    Measurements measure(Comparison comparison) throws IOException, InterruptedException {
        if (members() != 1 || gigabytes.stream().anyMatch(size -> size < GIGABYTES_MIN)) {
            throw new IllegalArgumentException("large measures one member with at least " + GIGABYTES_MIN + " GB");
        }
        return comparison.large(
                new Large(contents(), gigabytes.stream().sorted().toList(), Set.copyOf(parts), smallKeys));
    }
}
