// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.gateway;

import org.kvorum.text.HostPort;
import org.kvorum.text.Url;

/**
 * An endpoint to which connections can be forwarded.
 *
 * @param host a name or an address, without brackets
 * @param priority as in an SRV record: lower numbers are tried first
 * @param weight as in an SRV record: the share of the connections among endpoints of the same priority; 0 for all if
 *     they take turns
 */
record Target(String host, int port, int priority, int weight) {
    /**
     * Parses an endpoint.
     *
     * @param text {@code HOST:PORT}, or a URL, whose scheme does not matter
     * @throws IllegalArgumentException if the host or the port is missing
     */
    static Target parse(String text, int priority, int weight) {
        try {
            var address =
                    Url.parse(text.contains("://") ? text : "tcp://" + text).address();
            if (!address.host().isEmpty()) {
                return new Target(address.host(), address.port(), priority, weight);
            }
        } catch (IllegalArgumentException e) {
            // reported below
        }
        throw new IllegalArgumentException("\"" + text + "\" is not an endpoint: expected HOST:PORT");
    }

    @Override
    public String toString() {
        return new HostPort(host, port).toString();
    }
}
