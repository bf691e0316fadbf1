// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A network namespace for each member, with this process' namespace as the router between them. The router drops
 * packets as it receives them, so the sender's TCP is not notified. Packets of clients are never dropped. All
 * namespaces vanish with their processes. One thread at a time.
 */
final class Network implements AutoCloseable {

    private static final int ETHERNET_HEADER_BYTES = 14;

    private final List<Process> namespaces = new ArrayList<>();
    private Optional<String> problem = Optional.empty();

    /** Selects the packets for which a classic BPF instruction loads a number of at least {@code least}. */
    record Packets(String instruction, long least) {
        static final Packets ALL = above(0);

        /** Selects IP packets by their size. */
        static Packets above(int bytes) {
            return new Packets("128 0 0 0", ETHERNET_HEADER_BYTES + bytes + 1L); // ld len
        }

        static Packets random(int percent) {
            return new Packets("32 0 0 4294963256", (1L << 32) * (100 - percent) / 100); // ld rand
        }
    }

    private Network() {}

    /** Creates the namespaces. If that fails, members use the loopback interface, and {@link #problem} says why. */
    static Network open(int members) throws InterruptedException {
        Network network = new Network();
        try {
            // Only a new namespace has no address at all. Any other one is not ours to change.
            if (!Programs.run("ip -o address").isEmpty()) {
                throw new IOException("this process has no network namespace of its own");
            }
            Programs.run("ip link set lo up; echo 1 >/proc/sys/net/ipv4/ip_forward");
            for (int member = 0; member < members; member++) {
                network.connect(member);
            }
            network.drop(Packets.ALL, 0, List.of(1)).close();
        } catch (IOException failed) {
            network.problem = Optional.of(failed.getMessage()
                    + ". Install iproute2 and util-linux, and run itests/bench/bench as root or with user namespaces");
        }
        return network;
    }

    private void connect(int member) throws IOException, InterruptedException {
        // cat exits when this process does, which closes its input.
        Process namespace = Programs.start("unshare -n sh -c 'echo created; exec cat'", "created");
        namespaces.add(namespace);
        String inside = String.join(" ", launcher(member));
        String device = device(member);
        for (String command : List.of(
                "ip link add " + device + " up mtu 1500 type veth peer name eth0 netns " + namespace.pid(),
                "ip address add " + subnet(member) + "1/24 dev " + device,
                "tc qdisc add dev " + device + " clsact",
                inside + " ip link set lo up",
                // Without segmentation offload, the router sees the packets that a wire would carry.
                inside + " ip link set eth0 mtu 1500 gso_max_segs 1 up",
                inside + " ip address add " + subnet(member) + "2/24 dev eth0",
                inside + " ip route add default via " + subnet(member) + "1",
                // TCP must not remember the losses of an earlier cluster.
                inside + " sh -c 'echo 1 >/proc/sys/net/ipv4/tcp_no_metrics_save'")) {
            Programs.run(command);
        }
    }

    private static String device(int member) {
        return "member" + member;
    }

    private static String subnet(int member) {
        return "10.0." + member + ".";
    }

    private List<String> launcher(int member) {
        return List.of(
                "nsenter", "-n", "-t", Long.toString(namespaces.get(member).pid()));
    }

    /** Returns why no packets can be dropped, and what to do; empty if they can. */
    Optional<String> problem() {
        return problem;
    }

    /** Returns the same seats in their namespaces, if there are any. */
    List<Seat> place(List<Seat> seats) {
        return problem.isPresent()
                ? seats
                : IntStream.range(0, seats.size())
                        .mapToObj(member -> seats.get(member).at(subnet(member) + "2", launcher(member)))
                        .toList();
    }

    /** Drops packets between a member and its peers, in both directions, until the result is closed. */
    Fault.Active drop(Packets packets, int member, List<Integer> peers) throws IOException, InterruptedException {
        Programs.run(peers.stream()
                .flatMap(peer -> Stream.of(filter(packets, member, peer), filter(packets, peer, member)))
                .collect(Collectors.joining("; ")));
        return () -> {
            for (int each = 0; each < namespaces.size(); each++) {
                Programs.run("tc filter del dev " + device(each) + " ingress");
            }
        };
    }

    private static String filter(Packets packets, int from, int to) {
        List<String> code = List.of(
                "32 0 0 30", // load the destination address
                "21 0 3 " + (0x0a000002 + (to << 8)), // pass, unless it is 10.0.to.2
                packets.instruction(),
                "53 0 1 " + packets.least(), // pass, if less
                "6 0 0 2", // drop
                "6 0 0 4294967295"); // pass to the next filter
        return "tc filter add dev " + device(from) + " ingress protocol ip bpf direct-action bytecode '" + code.size()
                + "," + String.join(",", code) + "'";
    }

    @Override
    public void close() {
        namespaces.forEach(Process::destroyForcibly);
    }
}
