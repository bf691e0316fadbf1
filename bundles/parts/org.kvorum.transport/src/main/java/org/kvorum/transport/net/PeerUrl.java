// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import org.kvorum.text.HostPort;
import org.kvorum.text.Url;

/**
 * The URL of a peer: a host and a port, or the file of a Unix domain socket.
 *
 * @param text as it was given
 * @param secure whether it is for TLS
 * @param unix whether it names a file
 * @param host the host's name or address, or the file
 * @param port the port; 0 for a file
 */
public record PeerUrl(String text, boolean secure, boolean unix, String host, int port) {
    /**
     * Parses a URL.
     *
     * @throws IllegalArgumentException if it is not of the form {@code http://host:port}, {@code https://host:port},
     *     {@code unix://file} or {@code unixs://file}
     */
    public static PeerUrl parse(String given) {
        try {
            var url = Url.ofMember(given);
            var parsed = url.isSocket()
                    ? new PeerUrl(url.text(), url.isSecure(), true, url.socketFile(), 0)
                    : new PeerUrl(
                            url.text(),
                            url.isSecure(),
                            false,
                            url.host(),
                            url.address().port());
            if (parsed.host.isEmpty()) {
                throw new IllegalArgumentException("the host is empty");
            }
            return parsed;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("not a peer URL: " + given.strip() + " (" + e.getMessage() + ")", e);
        }
    }

    /** Returns the value of the Host header. */
    public String authority() {
        return unix ? "localhost" : new HostPort(host, port).toString();
    }
}
