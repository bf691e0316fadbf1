// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.Kubernetes;
import org.kvorum.bench.compare.SelfSigned;
import org.kvorum.bench.compare.ServerKind;
import org.kvorum.bench.h2.Security;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "kubernetes",
        description = {
            "The load of a Kubernetes cluster on one member, with mutual TLS. Each node has a lease that it renews"
                    + " every 10 s, and 30 pods of 10 kB, of which it replaces one every 50 s, with five versions and"
                    + " three events. Every write is a Txn with a compare. Three API servers read everything by"
                    + " RangeStream, and watch it with prev_kv. Each makes ten consistent reads a second (the"
                    + " current revision, then progress requests), and scans all keys and lists one of 16"
                    + " namespaces by pages once a minute, or once in a shorter run. A run has at least two"
                    + " compactions.",
            "",
            "Writes are due at random times, whatever the server does, and their latency counts from"
                    + " then. That of an event counts from the response to its write. A compare"
                    + " that does not hold, or an event that is lost, wrong or out of order, ends the command.",
            ""
        })
final class KubernetesCommand extends ServersCommand {

    /** More than any run writes, so that no alarm ends it. */
    private static final long QUOTA_BYTES = 100L << 30;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the Kubernetes cluster")
    private int nodes = 1_000;

    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "10m", description = "How long the load runs")
    private Duration duration = Duration.ZERO;

    @Override
    List<String> prepare() throws IOException, InterruptedException {
        SelfSigned tls = SelfSigned.create();
        Security.useMutualTls(tls.pem());
        List<String> arguments = new ArrayList<>(tls.arguments());
        arguments.addAll(List.of(ServerKind.QUOTA, Long.toString(QUOTA_BYTES)));
        // As kubeadm sets it.
        arguments.add("--watch-progress-notify-interval=5s");
        return arguments;
    }

    @Override
    Report measure(Comparison comparison, List<String> servers) throws IOException, InterruptedException {
        return Report.of(new Kubernetes(nodes, duration).run(comparison), servers);
    }
}
