// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds free ports below the range for outgoing connections, so that no connection takes them before the member does.
 * Each port is returned only once, so that no other test gets it meanwhile. Thread-safe.
 */
public final class FreePorts {
    private static final int PORT_MIN = 12_000;
    private static final int PORT_MAX = 32_000;

    /** The first port differs from run to run, because other processes may look for ports, too. */
    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(PORT_MAX));

    private FreePorts() {}

    /** Returns this number of different ports on 127.0.0.1. */
    public static int[] of(int count) {
        return of("127.0.0.1", count);
    }

    /** Returns this number of different ports on an address. */
    public static int[] of(String host, int count) {
        var held = new ArrayList<ServerSocket>();
        try {
            while (held.size() < count) {
                hold(InetAddress.getByName(host), held);
            }
            for (var socket : held) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return held.stream().mapToInt(ServerSocket::getLocalPort).toArray();
    }

    private static void hold(InetAddress host, List<ServerSocket> held) throws IOException {
        int port = PORT_MIN + NEXT.getAndIncrement() % (PORT_MAX - PORT_MIN);
        try {
            held.add(new ServerSocket(port, 1, host));
        } catch (BindException taken) {
            // the next one may be free
        }
    }
}
