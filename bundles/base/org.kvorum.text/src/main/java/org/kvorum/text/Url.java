// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;

/**
 * A URL, parsed by the rules of Go's {@code net/url}, with its error messages. {@code java.net.URI} is not used,
 * because it finds no host in {@code http://kv_1:2380}.
 *
 * @param text as it was given, but with the scheme in lower case
 * @param scheme in lower case; empty if there is none
 * @param authority the host and the port, without a user, and with escapes resolved
 * @param path without query and fragment, and with escapes resolved
 */
public record Url(String text, String scheme, String authority, String path) {
    private static final String HOST_MARKS = "-_.~!$&'()*+,;=:[]<>\"";
    private static final String USER_MARKS = "-._:~!$&'()*+,;=%@";

    /**
     * Parses any URL.
     *
     * @throws IllegalArgumentException if Go rejects it
     */
    public static Url parse(String text) {
        try {
            return split(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("parse " + Json.encode(text) + ": " + e.getMessage(), e);
        }
    }

    /**
     * Parses the URL of a member, in a flag or in a request. Spaces around it are ignored. As in etcd, the host and the
     * port may still be empty.
     *
     * @throws IllegalArgumentException if etcd rejects it
     */
    public static Url ofMember(String given) {
        var text = given.strip();
        var url = parse(text);
        if (!url.isSocket()) {
            require(
                    url.scheme.equals("http") || url.scheme.equals("https"),
                    "URL scheme must be http, https, unix, or unixs: ",
                    text);
            require(HostPort.hasPort(url.authority), "URL address does not have the form \"host:port\": ", text);
            require(url.path.isEmpty(), "URL must not contain a path: ", text);
        }
        return url;
    }

    /** Returns whether it names a Unix domain socket. */
    public boolean isSocket() {
        return scheme.equals("unix") || scheme.equals("unixs");
    }

    /** Returns whether the scheme demands TLS. */
    public boolean isSecure() {
        return scheme.equals("https") || scheme.equals("unixs");
    }

    /** Returns the file of a socket. Its name may look like a host with a port. */
    public String socketFile() {
        return authority + path;
    }

    /** Returns the host, without brackets. */
    public String host() {
        return HostPort.hostOf(authority);
    }

    /** Returns the digits of the port; empty if there are none. */
    public String port() {
        return HostPort.hasPort(authority) ? authority.substring(authority.lastIndexOf(':') + 1) : "";
    }

    /**
     * Returns the host and the port.
     *
     * @throws IllegalArgumentException if the port is missing or too large
     */
    public HostPort address() {
        return HostPort.parse(authority);
    }

    @Override
    public String toString() {
        return text;
    }

    private static Url split(String given) {
        var rest = before('#', given);
        for (int i = 0; i < rest.length(); i++) {
            require(' ' <= rest.charAt(i) && rest.charAt(i) != 0x7f, "net/url: invalid control character in URL", "");
        }
        var _ = unescaped(given.substring(rest.length()));
        var scheme = scheme(rest);
        var text = scheme + given.substring(scheme.length());
        rest = before('?', rest.substring(scheme.isEmpty() ? 0 : scheme.length() + 1));
        if (!rest.startsWith("/")) {
            if (!scheme.isEmpty()) {
                return new Url(text, scheme, "", "");
            }
            require(before('/', rest).indexOf(':') < 0, "first path segment in URL cannot contain colon", "");
        }
        if (!rest.startsWith("//") || (scheme.isEmpty() && rest.startsWith("///"))) {
            return new Url(text, scheme, "", unescaped(rest));
        }
        var authority = before('/', rest.substring(2));
        int at = authority.lastIndexOf('@');
        var host = checkedHost(authority.substring(at + 1), scheme.equals("http") || scheme.equals("https"));
        checkUser(authority.substring(0, at + 1));
        return new Url(text, scheme, host, unescaped(rest.substring(2 + authority.length())));
    }

    private static String scheme(String text) {
        require(!text.startsWith(":"), "missing protocol scheme", "");
        int colon = text.indexOf(':');
        for (int i = 0; i < colon; i++) {
            char c = text.charAt(i);
            if (!isLetter(c) && (i == 0 || !isOneOf(c, "+-."))) {
                return "";
            }
        }
        return colon < 0 ? "" : text.substring(0, colon).toLowerCase(Locale.ROOT);
    }

    private static void checkUser(String user) {
        for (int i = 0; i < user.length(); i++) {
            require(isOneOf(user.charAt(i), USER_MARKS), "net/url: invalid userinfo", "");
        }
        var _ = unescaped(user);
    }

    private static String checkedHost(String host, boolean oneColon) {
        require(host.lastIndexOf('[') <= 0, "invalid IP-literal", "");
        boolean bracketed = host.startsWith("[");
        require(!bracketed || host.indexOf(']') > 0, "missing ']' in host", "");
        int end = bracketed ? host.lastIndexOf(']') + 1 : oneColon ? host.indexOf(':') : host.lastIndexOf(':');
        if (0 <= end
                && end < host.length()
                && !(host.charAt(end) == ':' && HostPort.isDigits(host.substring(end + 1)))) {
            throw new IllegalArgumentException("invalid port " + Json.encode(host.substring(end)) + " after host");
        }
        int zone = bracketed ? host.indexOf("%25") : -1;
        for (int i = 0; i < host.length(); i++) {
            char c = host.charAt(i);
            if (c == '%') {
                // Only bytes outside ASCII may be escaped, except in the zone of an address.
                int value = escape(host, i);
                boolean inZone = 0 <= zone && zone <= i;
                boolean allowed =
                        value == '%' || (inZone ? value == ' ' || isOneOf((char) value, HOST_MARKS) : value >= 0x80);
                if (!allowed) {
                    throw invalidEscape(host, i);
                }
            } else if (c < 0x80 && !isOneOf(c, HOST_MARKS)) {
                throw new IllegalArgumentException(
                        "invalid character " + Json.encode(String.valueOf(c)) + " in host name");
            }
        }
        if (bracketed) {
            checkAddress(host.substring(1, zone < 0 ? end - 1 : zone));
            require(zone < 0 || zone + "%25]".length() < end, "invalid host: the zone is empty", "");
        }
        return unescaped(host);
    }

    private static void checkAddress(String address) {
        require(address.indexOf(':') >= 0 && address.indexOf('%') < 0, "invalid IP-literal", "");
        try {
            // With brackets, this makes no DNS query.
            var _ = InetAddress.getByName("[" + address + "]");
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("invalid host: " + address + " is not an IPv6 address", e);
        }
    }

    private static String unescaped(String text) {
        var bytes = new ByteArrayOutputStream();
        int from = 0;
        for (int at = text.indexOf('%'); at >= 0; at = text.indexOf('%', from)) {
            bytes.writeBytes(text.substring(from, at).getBytes(StandardCharsets.UTF_8));
            bytes.write(escape(text, at));
            from = at + 3;
        }
        return bytes.toString(StandardCharsets.UTF_8) + text.substring(from);
    }

    private static int escape(String text, int at) {
        if (text.length() < at + 3
                || !HexFormat.isHexDigit(text.charAt(at + 1))
                || !HexFormat.isHexDigit(text.charAt(at + 2))) {
            throw invalidEscape(text, at);
        }
        return HexFormat.fromHexDigits(text, at + 1, at + 3);
    }

    private static IllegalArgumentException invalidEscape(String text, int at) {
        return new IllegalArgumentException(
                "invalid URL escape " + Json.encode(text.substring(at, Math.min(at + 3, text.length()))));
    }

    /** Returns whether it is a letter or a digit of ASCII, or one of the marks. */
    private static boolean isOneOf(char c, String marks) {
        return isLetter(c) || ('0' <= c && c <= '9') || marks.indexOf(c) >= 0;
    }

    private static boolean isLetter(char c) {
        return ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z');
    }

    private static String before(char mark, String text) {
        int at = text.indexOf(mark);
        return at < 0 ? text : text.substring(0, at);
    }

    private static void require(boolean holds, String otherwise, String detail) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise + detail);
        }
    }
}
