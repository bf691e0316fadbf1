// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import java.util.Locale;
import org.kvorum.text.HostPort;

/**
 * The address of a server.
 *
 * @param text as the user has written it
 * @param scheme {@code http}, {@code https}, {@code unix}, {@code unixs}, or empty
 * @param authority host and port, or the path of a Unix domain socket
 */
record Endpoint(String text, String scheme, String authority) {
    /** Reads the forms that etcd's client accepts. A wrong one is reported when it is used. */
    static Endpoint parse(String text) {
        int mark = text.indexOf("://");
        if (text.startsWith("unix:") || text.startsWith("unixs:")) {
            int colon = text.indexOf(':');
            return new Endpoint(text, text.substring(0, colon), text.substring(mark == colon ? mark + 3 : colon + 1));
        }
        if (mark < 0) {
            return new Endpoint(text, "", text);
        }
        // As in Go, a user, a path and a query are ignored.
        var authority = text.substring(mark + 3).split("[/?#]", -1)[0];
        return new Endpoint(
                text,
                text.substring(0, mark).toLowerCase(Locale.ROOT),
                authority.substring(authority.lastIndexOf('@') + 1));
    }

    /** Returns whether to use TLS; without a scheme, the default decides. */
    boolean usesTls(boolean byDefault) {
        return switch (scheme) {
            case "https", "unixs" -> true;
            case "http", "unix" -> false;
            default -> byDefault;
        };
    }

    boolean isUnix() {
        return scheme.equals("unix") || scheme.equals("unixs");
    }

    /** Returns the host, for which the server's certificate must be valid. */
    String host() {
        return isUnix() || authority.startsWith(":") ? "localhost" : HostPort.hostOf(authority);
    }

    /** Returns the value of the header that names the server. */
    String hostHeader() {
        return isUnix() ? "localhost" : authority;
    }

    /**
     * Returns the port of a TCP endpoint.
     *
     * @throws IllegalArgumentException if the endpoint is malformed
     */
    int port() {
        if (scheme.isEmpty() || scheme.equals("http") || scheme.equals("https")) {
            try {
                int port = HostPort.parse(authority).port();
                if (port > 0 && port < 1 << 16) {
                    return port;
                }
            } catch (IllegalArgumentException e) {
                // reported below
            }
        }
        throw new IllegalArgumentException("\"" + text
                + "\" is not an endpoint; expected HOST:PORT, http://HOST:PORT, https://HOST:PORT or" + " unix://PATH");
    }
}
