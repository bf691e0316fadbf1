// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.kvorum.text.HostPort;

/**
 * The address of a server.
 *
 * @param scheme {@code http}, {@code https}, {@code unix}, {@code unixs}, or empty
 * @param authority host and port, or the path of a Unix domain socket
 */
record Endpoint(String scheme, String authority) {
    static Endpoint parse(String text) {
        int mark = text.indexOf("://");
        if (mark >= 0) {
            return new Endpoint(
                    text.substring(0, mark), withoutPath(text.substring(0, mark), text.substring(mark + 3)));
        }
        for (String scheme : new String[] {"unix", "unixs"}) {
            if (text.startsWith(scheme + ":")) {
                return new Endpoint(scheme, text.substring(scheme.length() + 1));
            }
        }
        return new Endpoint("", text);
    }

    private static String withoutPath(String scheme, String rest) {
        int slash = rest.indexOf('/');
        return slash < 0 || scheme.startsWith("unix") ? rest : rest.substring(0, slash);
    }

    /** Returns whether the scheme demands TLS. */
    boolean needsTls() {
        return scheme.equals("https") || scheme.equals("unixs");
    }

    /** Returns whether the scheme forbids TLS. */
    boolean refusesTls() {
        return scheme.equals("http") || scheme.equals("unix");
    }

    boolean isUnix() {
        return scheme.startsWith("unix");
    }

    /** Returns the name that the server's certificate must have. */
    String serverName() {
        return isUnix() ? "localhost" : authority;
    }

    /** Returns whether the address needs no DNS lookup. */
    boolean isFixed() {
        return isUnix() || NetUtil.isValidIpV4Address(host()) || NetUtil.isValidIpV6Address(host());
    }

    /** Resolves the host, which may block. An unknown host becomes an unresolved address. */
    List<SocketAddress> addresses(EndpointResolver.Lookup lookup) {
        if (isUnix()) {
            return List.of(UnixDomainSocketAddress.of(authority));
        }
        try {
            return lookup.of(host()).stream()
                    .<SocketAddress>map(address -> new InetSocketAddress(address, port()))
                    .toList();
        } catch (UnknownHostException unknown) {
            return List.of(InetSocketAddress.createUnresolved(host(), port()));
        }
    }

    private String host() {
        return HostPort.hostOf(authority);
    }

    /** Returns 0 for an invalid port, so that the connection fails as it does in etcdctl. */
    private int port() {
        try {
            return HostPort.parse(authority).port();
        } catch (IllegalArgumentException none) {
            return 0;
        }
    }
}
