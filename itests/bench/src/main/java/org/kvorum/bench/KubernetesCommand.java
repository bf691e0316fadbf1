// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.Kubernetes;
import org.kvorum.bench.compare.Measurements;
import org.kvorum.bench.compare.ServerKind;
import org.kvorum.bench.kubernetes.Search;
import org.kvorum.bench.kubernetes.Timing;
import org.kvorum.bench.load.ProcessUsage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "kubernetes",
        description = {
            "The load of a Kubernetes cluster. Each node has a lease that it renews every 10 s, and 30"
                    + " pods of 10 kB, of which it replaces one every 50 s, with five versions and three events."
                    + " Every write is a Txn with a compare. Three API servers read everything by RangeStream"
                    + " (first lists), and watch it with prev_kv. Each makes ten consistent reads a second (the"
                    + " current revision, then progress requests), and scans all keys and lists one of 16"
                    + " namespaces by pages once a minute, or once in a shorter run. A run has at least two"
                    + " compactions.",
            "",
            "Writes are due at random times, whatever the server does, and their latency counts from"
                    + " then. That of an event counts from the answer of its write; 'since due' is the whole way. A"
                    + " size holds if the p99 of writes is below 100 ms and that of events below 50 ms. A compare"
                    + " that does not hold, or an event that is lost, wrong or out of order, ends the command.",
            ""
        })
final class KubernetesCommand extends PodCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration STEP_WARMUP = Duration.ofSeconds(3);

    @Option(
            names = "--nodes",
            paramLabel = "N",
            split = ",",
            description = "Measure at these sizes, one after the other in the same store. Default: --largest")
    private List<Integer> nodes = List.of();

    @Option(
            names = "--warmup",
            paramLabel = "TIME",
            defaultValue = "20s",
            description = "How long the load runs before each of --nodes is measured, or else before the"
                    + " search. Default: ${DEFAULT-VALUE}")
    private Duration warmup = Duration.ZERO;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "How long each of --nodes is measured. Default: ${DEFAULT-VALUE}")
    private Duration duration = Duration.ZERO;

    @Option(
            names = "--largest",
            description = "Search the largest size that holds, to a tenth, by growing and shrinking one store;"
                    + " after --nodes")
    private boolean largest;

    @Option(
            names = "--first-nodes",
            paramLabel = "N",
            defaultValue = "250",
            description = "The first size of the search. Default: ${DEFAULT-VALUE}")
    private int firstNodes;

    @Option(
            names = "--max-nodes",
            paramLabel = "N",
            defaultValue = "8000",
            description = "The bound of the search. A node needs about 0.4 MB of disk on each member. Default:"
                    + " ${DEFAULT-VALUE}")
    private int maxNodes;

    @Option(
            names = "--step",
            paramLabel = "TIME",
            defaultValue = "12s",
            description =
                    "How long each size of the search is measured, after 3 s of warm-up. Default: ${DEFAULT-VALUE}")
    private Duration step = Duration.ZERO;

    @Option(
            names = "--speedup",
            paramLabel = "K",
            defaultValue = "1",
            description =
                    "Multiply the rates of all writes, so that a store reaches its limit with less data. The table"
                            + " names the factor. Default: ${DEFAULT-VALUE}")
    private double speedup;

    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT",
            split = ",",
            description = "Start no server, but use these members of a new store, for example to profile them. Needs"
                    + " --no-tls, or a --certificate that they accept")
    private List<String> endpoints = List.of();

    @Option(
            names = "--server-pid",
            paramLabel = "PID",
            split = ",",
            description = "With --endpoints: the processes of the members, for their CPU and memory")
    private List<Long> pids = List.of();

    @Override
    List<ServerKind> servers() throws IOException {
        return endpoints.isEmpty() ? super.servers() : List.of();
    }

    @Override
    Measurements measure(Comparison comparison) throws IOException, InterruptedException {
        if (Stream.concat(nodes.stream(), Stream.of(firstNodes, maxNodes)).anyMatch(size -> size < 1)) {
            throw new IllegalArgumentException("a number of nodes must be positive");
        }
        Kubernetes kubernetes = new Kubernetes(
                contents(),
                nodes,
                new Timing(speedup, warmup, duration, TIMEOUT),
                largest || nodes.isEmpty() ? Search.of(firstNodes, maxNodes) : null,
                new Timing(speedup, STEP_WARMUP, step, STEP_TIMEOUT));
        if (endpoints.isEmpty()) {
            return comparison.kubernetes(kubernetes);
        }
        List<InetSocketAddress> members =
                endpoints.stream().map(RunOptions::address).toList();
        return comparison.kubernetes(kubernetes, new Kubernetes.Store("server", members, this::usage, List.of()));
    }

    private Optional<ProcessUsage> usage() {
        return pids.stream().flatMap(pid -> ProcessUsage.of(pid).stream()).reduce(ProcessUsage::plus);
    }
}
