// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Encodable;

/**
 * The names for which a certificate is valid. Its common name is not one of them.
 *
 * @param hosts host names, whose first label may be an asterisk
 * @param addresses IP addresses of 4 or 16 bytes
 * @param uriHosts the host, and perhaps the port, of each URI; an empty string if it has none
 */
@SuppressWarnings("ByteBufferBackingArray") // each buffer wraps a whole array
record AlternativeNames(List<String> hosts, List<ByteBuffer> addresses, List<String> emails, List<String> uriHosts) {
    static final AlternativeNames NONE = new AlternativeNames(List.of(), List.of(), List.of(), List.of());

    /** The tags of the kinds of names. */
    static final int EMAIL = 1;

    static final int HOST = 2;
    static final int URI = 6;
    static final int ADDRESS = 7;

    private static final Pattern LABEL = Pattern.compile("[a-z0-9_][a-z0-9_-]*");
    private static final Pattern URI_HOST = Pattern.compile("(?:[A-Za-z][A-Za-z0-9+.-]*+:)?//(?:[^/?#]*@)?([^/?#]*)");
    private static final Pattern HOST_AND_PORT =
            Pattern.compile("(?:\\[[^\\]]*+\\]|[^:\\[\\] \\\\^`{|}]*+)(?::\\d*+)?");
    private static final Pattern NO_URI = Pattern.compile("^:|\\p{Cntrl}|^[^?]*%(?!\\p{XDigit}{2})");

    static AlternativeNames read(List<ASN1Encodable> names) throws IOException {
        var read = new AlternativeNames(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (var name : names) {
            switch (Der.tag(name)) {
                case EMAIL -> read.emails.add(Der.taggedText(name));
                case HOST -> read.hosts.add(Der.taggedText(name));
                case URI -> read.uriHosts.add(hostOf(Der.taggedText(name)));
                case ADDRESS -> {
                    var address = Der.taggedBytes(name);
                    Der.require(address.length == 4 || address.length == 16, "an IP address has a wrong length");
                    read.addresses.add(ByteBuffer.wrap(address));
                }
                default -> {
                    // Go ignores other kinds.
                }
            }
        }
        return read;
    }

    private static String hostOf(String uri) throws IOException {
        var found = URI_HOST.matcher(uri);
        var host = found.lookingAt() ? found.group(1) : "";
        Der.require(
                !NO_URI.matcher(uri).find() && HOST_AND_PORT.matcher(host).matches() && isDomain(host),
                "a URI is malformed");
        return host;
    }

    /** Returns whether a name is empty, or has only visible characters and no empty label. */
    static boolean isDomain(String name) {
        return !name.startsWith(".")
                && !name.endsWith(".")
                && !name.contains("..")
                && name.chars().allMatch(c -> c > ' ' && c < 0x7f);
    }

    /** Returns whether one of the names stands for a host name or an IP address. */
    boolean include(String host) {
        var address = IpAddresses.parse(host);
        if (address != null) {
            return addressStrings().contains(IpAddresses.text(address.getAddress()));
        }
        var asked = lowerCase(host);
        var name = asked.endsWith(".") ? asked.substring(0, asked.length() - 1) : asked;
        boolean regular = isHostName(name);
        var wildcard = name.contains(".") ? "*" + name.substring(name.indexOf('.')) : name;
        // A name with other characters only stands for itself.
        return !name.isEmpty()
                && hosts.stream()
                        .map(AlternativeNames::lowerCase)
                        .anyMatch(known ->
                                known.equals(asked) || (regular && (known.equals(name) || known.equals(wildcard))));
    }

    private static boolean isHostName(String name) {
        return Arrays.stream(name.split("\\.", -1)).allMatch(LABEL.asMatchPredicate());
    }

    /** Converts only ASCII, so that no other character becomes one of its letters. */
    static String lowerCase(String name) {
        return name.chars().allMatch(c -> c < 0x80) ? name.toLowerCase(Locale.ROOT) : name;
    }

    /** Returns the IP addresses as strings. */
    List<String> addressStrings() {
        return addresses.stream()
                .map(address -> IpAddresses.text(address.array()))
                .toList();
    }
}
