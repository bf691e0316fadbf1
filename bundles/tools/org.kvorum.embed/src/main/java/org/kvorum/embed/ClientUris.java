// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;

/** Converts a listen address to the URI for clients. */
final class ClientUris {
    private ClientUris() {}

    /**
     * Returns the URI of an address.
     *
     * @param urls the URLs that the server listens on; the one with the same port has the scheme
     */
    static URI uri(SocketAddress address, List<String> urls) {
        if (address instanceof InetSocketAddress inet) {
            boolean secure =
                    urls.stream().anyMatch(url -> url.startsWith("https://") && url.endsWith(":" + inet.getPort()));
            return URI.create((secure ? "https://" : "http://") + host(inet) + ":" + inet.getPort());
        }
        return URI.create("unix://" + address);
    }

    /** Returns 127.0.0.1 for a wildcard address (0.0.0.0, ::). */
    private static String host(InetSocketAddress address) {
        var host = address.getAddress();
        if (host.isAnyLocalAddress()) {
            return "127.0.0.1";
        }
        return host instanceof Inet6Address ? "[" + host.getHostAddress() + "]" : host.getHostAddress();
    }
}
