// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.Operations;
import org.kvorum.bench.compare.ServerKind;
import org.kvorum.bench.compare.Speeds;
import org.kvorum.bench.compare.StoreSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "operations",
        description = "Times the operations that a user can call, on each engine, and prints their speed relative to"
                + " etcd, with the worst first. The programs of a server, such as etcdctl, must be next to it.")
final class OperationsCommand extends ServersCommand {
    @Option(
            names = "--only",
            paramLabel = "REGEX",
            description = "Is searched in 'SITUATION: OPERATION', such as 'store: start' or 'one member, new: JSON'")
    private Pattern only = Pattern.compile("");

    @Option(names = "--engines", split = ",", paramLabel = "NAME", description = "For rocksdb, install its plugin")
    private List<String> engines = List.of("bbolt", "xodus");

    @Option(
            names = "--sizes",
            split = ",",
            paramLabel = "NAME",
            description = "tiny, small, large: 1,000, 20,000 and 200,000 keys of 4 kB. many: 2 million of 100 bytes")
    private List<StoreSize> sizes = List.of(StoreSize.SMALL, StoreSize.LARGE);

    @Option(names = "--scale", paramLabel = "FACTOR", description = "For the calls of each measurement and the warm-up")
    private double scale = 1;

    @Option(names = "--benchmark", paramLabel = "PROGRAM", description = "etcd's tool, from build-benchmark")
    private @Nullable Path benchmark;

    @Override
    Stream<ServerKind> variants(ServerKind build) {
        return engines.stream()
                .map(engine -> new ServerKind(
                                build.name().replace(ServerKind.KVORUM, engine),
                                build.program(),
                                build.extraArguments())
                        .with(List.of("--storage-engine=" + engine, "--shell-socket")));
    }

    @Override
    Report measure(Comparison comparison, List<String> servers) throws IOException, InterruptedException {
        Path tool = benchmark == null ? null : program(benchmark);
        Speeds speeds = new Operations(only, sizes, scale, program(Path.of(kvorum + "ctl")), tool).run(comparison);
        return new Report(speeds.tables(servers), speeds.figures());
    }
}
