// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** What happens to the leader of a cluster. */
public enum Fault {
    KILL("leader killed"),
    PAUSE("leader paused"),
    ISOLATE("leader isolated"),
    DISK("leader's disk stalls"),
    MTU("leader's links drop packets above 1,400 bytes"),
    LOSS("leader's links lose 20 % of packets"),
    LINK("link between the leader and one follower cut");

    private final String title;

    /** A fault that has begun. */
    interface Active {
        /** Ends the fault. A member that has exited stays down. */
        void close() throws IOException, InterruptedException;
    }

    Fault(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    /** Returns the members that have no fault. One cut link is the fault of neither of its members. */
    List<Integer> healthy(int members, int leader) {
        return IntStream.range(0, members)
                .filter(member -> member != leader || this == LINK)
                .boxed()
                .toList();
    }

    /** Returns why this machine cannot cause the fault, and what to do; empty if it can. */
    Optional<String> problem(Network network) throws IOException, InterruptedException {
        return switch (this) {
            case KILL, PAUSE -> Optional.empty();
            case ISOLATE, MTU, LOSS, LINK -> network.problem();
            case DISK -> stallProblem();
        };
    }

    /** Causes the fault, and returns when it is in effect. */
    Active begin(Cluster cluster, int leader, Network network) throws IOException, InterruptedException {
        ServerProcess process = cluster.member(leader);
        List<Integer> peers = healthy(cluster.size(), leader);
        return switch (this) {
            case KILL -> {
                process.kill();
                yield () -> {};
            }
            case PAUSE -> {
                Programs.run("kill -STOP " + process.pid());
                yield () -> Programs.run("kill -CONT " + process.pid());
            }
            case DISK -> stall(process.pid());
            case ISOLATE -> network.drop(Network.Packets.ALL, leader, peers);
            case MTU -> network.drop(Network.Packets.above(1_400), leader, peers);
            case LOSS -> network.drop(Network.Packets.random(20), leader, peers);
            case LINK -> network.drop(Network.Packets.ALL, leader, List.of((leader + 1) % cluster.size()));
        };
    }

    /** Blocks each fsync of any program. Tracing also makes its other system calls slower. */
    private static Active stall(long pid) throws IOException {
        Process strace = Programs.start(
                "strace -f -o /dev/null -e trace=fsync,fdatasync -e inject=fsync,fdatasync:delay_enter=3600s -p " + pid,
                " attached");
        return () -> strace.destroyForcibly().waitFor();
    }

    private static Optional<String> stallProblem() throws IOException, InterruptedException {
        Process sample = new ProcessBuilder("cat").start();
        try {
            stall(sample.pid()).close();
            return Optional.empty();
        } catch (IOException failed) {
            return Optional.of(failed.getMessage() + ". Install strace, and permit ptrace");
        } finally {
            sample.destroyForcibly();
        }
    }
}
