// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.kvorum.bench.h2.Security;

/**
 * The name of a member and its addresses, which stay the same after a restart.
 *
 * @param host its IP address
 * @param launcher the command that runs a program where that address is; empty for this network namespace
 */
record Seat(String name, int clientPort, int peerPort, String host, List<String> launcher) {

    /**
     * The ports are below the range for outgoing connections. Otherwise a member that connects to a dead one could get
     * the dead member's port for its own end, connect to itself, and keep the port in use.
     */
    private static final int PORT_MIN = 12_000;

    private static final int PORT_MAX = 32_000;

    /** Creates a seat on the loopback interface. */
    Seat(String name, int clientPort, int peerPort) {
        this(name, clientPort, peerPort, "127.0.0.1", List.of());
    }

    Seat at(String otherHost, List<String> otherLauncher) {
        return new Seat(name, clientPort, peerPort, otherHost, otherLauncher);
    }

    @SuppressWarnings("AddressSelection") // the host is one address, not a name
    InetSocketAddress clientAddress() {
        return launcher.isEmpty()
                ? new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPort)
                : new InetSocketAddress(host, clientPort);
    }

    String clientUrl() {
        return Security.scheme() + "://" + host + ":" + clientPort;
    }

    String peerUrl() {
        return Security.scheme() + "://" + host + ":" + peerPort;
    }

    /** Returns seats for this number of members, on free ports. */
    static List<Seat> free(int members, long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        List<ServerSocket> held = new ArrayList<>();
        try {
            List<Seat> seats = new ArrayList<>();
            for (int i = 1; i <= members; i++) {
                held.add(freePort(random));
                held.add(freePort(random));
                int last = held.size() - 1;
                seats.add(new Seat(
                        "m" + i,
                        held.get(last - 1).getLocalPort(),
                        held.get(last).getLocalPort()));
            }
            return List.copyOf(seats);
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    @SuppressWarnings("AddressSelection") // the loopback interface has only one address
    private static ServerSocket freePort(SplittableRandom random) throws IOException {
        IOException last = new IOException("no free port");
        for (int attempt = 0; attempt < 100; attempt++) {
            try {
                return new ServerSocket(random.nextInt(PORT_MIN, PORT_MAX), 1, InetAddress.getLoopbackAddress());
            } catch (IOException taken) {
                last = taken;
            }
        }
        throw last;
    }
}
