// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

/**
 * A host and a port. This class and {@link Url} are the only parsers of addresses. They follow Go, so a host may
 * contain an underscore.
 *
 * @param host a name, or an address without brackets; may be empty
 * @param port from 0 to 65535
 */
public record HostPort(String host, int port) {
    private static final int PORT_MAX = 65_535;
    private static final int PORT_DIGITS_MAX = 9;

    /**
     * Parses {@code host:port} or {@code [address]:port}.
     *
     * @throws IllegalArgumentException if the text has another form, or the port is not a number up to 65535
     */
    public static HostPort parse(String address) {
        if (!hasPort(address)) {
            throw new IllegalArgumentException("\"" + address + "\" does not have the form host:port");
        }
        var digits = address.substring(address.lastIndexOf(':') + 1);
        boolean number = !digits.isEmpty() && digits.length() <= PORT_DIGITS_MAX && isDigits(digits);
        if (!number || PORT_MAX < Integer.parseInt(digits)) {
            throw new IllegalArgumentException("\"" + address + "\" has no port from 0 to " + PORT_MAX);
        }
        return new HostPort(hostOf(address), Integer.parseInt(digits));
    }

    /**
     * Returns whether a host is followed by a colon, as Go's {@code net.SplitHostPort} demands. The port may be any
     * text.
     */
    public static boolean hasPort(String address) {
        int colon = address.lastIndexOf(':');
        return address.startsWith("[")
                ? address.lastIndexOf('[') == 0
                        && address.indexOf(']') == colon - 1
                        && address.lastIndexOf(']') == colon - 1
                : colon >= 0 && address.indexOf(':') == colon && address.indexOf('[') < 0 && address.indexOf(']') < 0;
    }

    /** Returns the host without brackets, of an address that may have a port. */
    public static String hostOf(String address) {
        var host = hasPort(address) ? address.substring(0, address.lastIndexOf(':')) : address;
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    static boolean isDigits(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || '9' < text.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the form that {@link #parse} reads. */
    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
