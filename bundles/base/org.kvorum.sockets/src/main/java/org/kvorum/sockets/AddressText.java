// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** Prints addresses as Go does: {@code 127.0.0.1:2379}, {@code [::1]:2379}, or the name of a socket file. */
public final class AddressText {
    private AddressText() {}

    /** Returns the text of an address. */
    public static String of(SocketAddress address) {
        if (!(address instanceof InetSocketAddress inet)) {
            return address.toString();
        }
        var ip = inet.getAddress();
        if (ip == null) {
            return inet.getHostString() + ":" + inet.getPort();
        }
        return (ip instanceof Inet6Address six ? "[" + NetUtil.toAddressString(six) + "]" : ip.getHostAddress()) + ":"
                + inet.getPort();
    }
}
