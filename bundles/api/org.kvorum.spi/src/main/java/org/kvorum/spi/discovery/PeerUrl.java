// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.discovery;

import org.kvorum.text.Url;

/**
 * A valid peer URL.
 *
 * @param text the URL without surrounding spaces
 * @param scheme {@code http}, {@code https}, {@code unix} or {@code unixs}
 * @param host the name or the address, without brackets; empty for a Unix socket
 * @param port the TCP port; 0 for a Unix socket
 */
public record PeerUrl(String text, String scheme, String host, int port) {
    /**
     * Parses a URL with the rules of etcd.
     *
     * @throws IllegalArgumentException with the message of etcd, if it is invalid
     */
    public static PeerUrl parse(String text) {
        var url = Url.ofMember(text);
        return url.isSocket()
                ? new PeerUrl(url.text(), url.scheme(), "", 0)
                : new PeerUrl(
                        url.text(), url.scheme(), url.host(), url.address().port());
    }

    /** Returns whether it names a Unix socket. */
    public boolean isSocket() {
        return scheme.startsWith("unix");
    }
}
