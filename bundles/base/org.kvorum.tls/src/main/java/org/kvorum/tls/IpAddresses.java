// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** IP addresses as strings, by Go's rules. Never queries DNS. */
final class IpAddresses {
    private static final Pattern V4 = Pattern.compile("((25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)(\\.(?!$)|$)){4}");
    private static final Pattern V6 = Pattern.compile("\\[?([0-9a-fA-F.]*:[0-9a-fA-F:.]*)(%[^\\]]*)?]?");

    private IpAddresses() {}

    /** Returns the address that the text stands for; {@code null} if it is something else, such as a host name. */
    static @Nullable InetAddress parse(String text) {
        var v6 = V6.matcher(text);
        try {
            if (v6.matches()) {
                return InetAddress.getByName("[" + v6.group(1) + "]");
            }
            return V4.matcher(text).matches() ? InetAddress.getByName(text) : null;
        } catch (UnknownHostException malformed) {
            return null;
        }
    }

    /** Formats an address (RFC 5952). An IPv4 address within an IPv6 address gives the same text as it does alone. */
    static String text(byte[] address) {
        String full;
        try {
            full = ":" + InetAddress.getByAddress(address).getHostAddress() + ":";
        } catch (UnknownHostException e) {
            throw new AssertionError("an address has 4 or 16 bytes", e);
        }
        for (int groups = 8; groups > 1 && !full.contains("::"); groups--) {
            full = full.replaceFirst(":" + "0:".repeat(groups), "::");
        }
        return full.substring(full.startsWith("::") ? 0 : 1, full.length() - (full.endsWith("::") ? 0 : 1));
    }
}
