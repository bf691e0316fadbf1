// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

/**
 * The address at which a member listens or is reached, for example {@code http://localhost:2379},
 * {@code https://[::1]:2380} or {@code unix://localhost:0}.
 *
 * @param text the URL
 * @param secure whether it uses TLS
 * @param unix whether it names a Unix domain socket
 * @param host the host without brackets, or the path of the socket file
 * @param port the port; 0 for any port, and for a socket file
 */
public record MemberUrl(String text, boolean secure, boolean unix, String host, int port) {
    /**
     * Parses a URL to listen on.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    public static MemberUrl ofListener(String text) {
        try {
            return of(text, Url.ofMember(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("cannot listen on \"" + text + "\": " + e.getMessage(), e);
        }
    }

    /**
     * Parses the URL of a peer. Its text has no surrounding spaces, and a scheme in lower case.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    public static MemberUrl ofPeer(String text) {
        try {
            var url = Url.ofMember(text);
            return of(url.text(), url);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("not a peer URL: " + text.strip() + " (" + e.getMessage() + ")", e);
        }
    }

    private static MemberUrl of(String text, Url url) {
        var address = url.isSocket() ? new HostPort(url.socketFile(), 0) : url.address();
        if (address.host().isEmpty()) {
            throw new IllegalArgumentException("the host is empty");
        }
        return new MemberUrl(text, url.isSecure(), url.isSocket(), address.host(), address.port());
    }

    /** Returns the value of the Host header. */
    public String authority() {
        return unix ? "localhost" : new HostPort(host, port).toString();
    }

    /** Returns whether this is the same address as the other one, but without TLS. */
    public boolean isPlainFormOf(MemberUrl other) {
        return !secure && other.secure && unix == other.unix && host.equals(other.host) && port == other.port;
    }
}
