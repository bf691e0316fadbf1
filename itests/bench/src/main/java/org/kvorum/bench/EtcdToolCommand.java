// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.EtcdTool;
import org.kvorum.bench.compare.Measurements;
import org.kvorum.bench.h2.Security;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "etcd-tool",
        description = "Runs etcd's tool `benchmark` on new clusters. A pass has puts of 256 bytes, then"
                + " linearizable reads of one key; each by one client at the leader, then by 1,000 clients on 100"
                + " connections to all members. Warm is the median of the last three passes, without the first.")
final class EtcdToolCommand extends CompareCommands.Base {
    @Option(names = "--benchmark", paramLabel = "PROGRAM", required = true, description = "See build-benchmark")
    private Path benchmark = Path.of("");

    @Option(
            names = "--passes",
            paramLabel = "N",
            defaultValue = "7",
            description = "Passes on each cluster. Default: ${DEFAULT-VALUE}")
    private int passes;

    @Option(names = "--etcd-passes", paramLabel = "N", description = "Passes for etcd. Default: the same")
    private @Nullable Integer etcdPasses;

    @Option(
            names = "--total",
            paramLabel = "N",
            defaultValue = "100000",
            description = "Requests of 1,000 clients; one client sends a twentieth. Default: ${DEFAULT-VALUE}")
    private int total;

    @Option(
            names = "--key-space",
            paramLabel = "N",
            defaultValue = "100000",
            description = "Keys that the puts write, in sequence. Default: ${DEFAULT-VALUE}")
    private int keySpace;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "1",
            description = "Rounds, each with new clusters. Default: ${DEFAULT-VALUE}")
    private int rounds;

    @Override
    int rounds() {
        return rounds;
    }

    @Override
    int members() {
        return hasMembers() ? super.members() : 3;
    }

    @Override
    Measurements measure(Comparison comparison) throws IOException, InterruptedException {
        if (Security.tls() != null) {
            throw new IOException("etcd-tool runs without TLS: leave out --tls");
        }
        return comparison.etcdTool(
                new EtcdTool(program(benchmark), passes, etcdPasses == null ? passes : etcdPasses, total, keySpace));
    }
}
