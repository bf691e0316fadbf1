// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http;

import org.kvorum.text.Url;

/**
 * An address to listen on, for example {@code http://localhost:2379}, {@code https://[::1]:2379} or
 * {@code unix://localhost:0}.
 *
 * @param text as it was given
 * @param secure whether it is for TLS
 * @param unix whether it names a socket file
 * @param host the host without brackets; for a socket file its path, relative to the working directory unless it begins
 *     with a slash
 * @param port the port, 0 for any
 */
public record ListenUrl(String text, boolean secure, boolean unix, String host, int port) {
    /**
     * Parses a URL.
     *
     * @throws IllegalArgumentException if it is not possible to listen on it
     */
    public static ListenUrl parse(String text) {
        try {
            var url = Url.ofMember(text);
            if (url.isSocket()) {
                return new ListenUrl(text, url.isSecure(), true, url.socketFile(), 0);
            }
            var address = url.address();
            if (address.host().isEmpty()) {
                throw new IllegalArgumentException("it needs a host");
            }
            return new ListenUrl(text, url.isSecure(), false, address.host(), address.port());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("cannot listen on \"" + text + "\": " + e.getMessage(), e);
        }
    }

    /** Returns whether this is the same address as the other one, but without TLS. */
    boolean isPlainFormOf(ListenUrl other) {
        return !secure && other.secure && unix == other.unix && host.equals(other.host) && port == other.port;
    }
}
