// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.Failover;
import org.kvorum.bench.compare.Fault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "failover",
        description = {
            "What a fault of the leader means for the clients of the other two members. Each member gets a put of 2 kB"
                    + " every 50 ms, with a timeout of 5 s. Each fault gets a new cluster.",
            "",
            "Members run in network namespaces that vanish with this program. Packet faults need them,"
                    + " and so ip, tc, unshare, nsenter, and root or user namespaces. The disk stall needs strace."
                    + " A fault that is not possible is skipped with the reason, and the exit status is 1.",
            ""
        })
final class FailoverCommand extends ServersCommand {

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "NAME",
            description = "kill, pause (SIGSTOP), isolate, disk (fsync blocks), mtu (packets above 1,400 bytes are"
                    + " dropped), loss (20 %% of packets, in each direction), link (to one follower)")
    private List<Fault> faults = List.of(Fault.values());

    @Option(names = "--pauses", paramLabel = "N", description = "How often the fault pause is measured in each cluster")
    private int pauses = 1;

    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "12s", description = "Duration of each fault")
    private Duration duration = Duration.ZERO;

    @Override
    Report measure(Comparison comparison, List<String> servers) throws IOException, InterruptedException {
        return Report.of(new Failover(faults, duration, pauses).run(comparison), servers);
    }
}
