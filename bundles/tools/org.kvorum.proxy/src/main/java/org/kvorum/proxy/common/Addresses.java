// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.common;

import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;

/** Addresses at which a proxy listens. */
public final class Addresses {
    private Addresses() {}

    /** Returns an address with a host: as in Go, a port alone means all addresses of this machine. */
    public static String listening(String address) {
        return address.startsWith(":") ? "0.0.0.0" + address : address;
    }

    /** Returns whether a connection to the endpoint would reach a process that listens on the address. */
    public static boolean reaches(InetSocketAddress endpoint, InetSocketAddress listening) {
        var host = endpoint.getAddress();
        if (host == null || endpoint.getPort() != listening.getPort()) {
            return false;
        }
        if (!listening.getAddress().isAnyLocalAddress()) {
            return host.equals(listening.getAddress());
        }
        try {
            return host.isAnyLocalAddress()
                    || host.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(host) != null;
        } catch (SocketException e) {
            return false;
        }
    }
}
