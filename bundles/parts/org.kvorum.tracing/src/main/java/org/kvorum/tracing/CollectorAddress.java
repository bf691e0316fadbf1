// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tracing;

import java.util.Objects;
import java.util.regex.Pattern;
import org.kvorum.client.dns.NameServer;
import org.kvorum.client.net.Dialer;

/**
 * Where the collector is. etcd passes the flag to gRPC as a target name.
 *
 * @param endpoint in the form of Kvorum's client
 * @param nameServer resolves its host; empty for the system's resolver
 */
record CollectorAddress(String endpoint, String nameServer) {
    private static final Pattern TARGET = Pattern.compile("(dns|passthrough):(?://([^/]*)/|/|(?!\\d+$))([^/]+)");
    private static final Pattern URL = Pattern.compile("(?:(https?)://)?([^/]+)(?:/[^/].*|/)?");

    /**
     * Parses the flag.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static CollectorAddress parse(String text) {
        var target = TARGET.matcher(text);
        var url = URL.matcher(text);
        CollectorAddress address;
        if (target.matches()) {
            var server = target.group(1).equals("dns") ? Objects.requireNonNullElse(target.group(2), "") : "";
            address = new CollectorAddress("http://" + withPort(target.group(3), 443), server);
        } else if (text.matches("unix:(?!\\d+$).+")) {
            address = new CollectorAddress(text, "");
        } else if (url.matches()) {
            var scheme = Objects.requireNonNullElse(url.group(1), "http");
            address =
                    new CollectorAddress(scheme + "://" + withPort(url.group(2), scheme.equals("http") ? 80 : 443), "");
        } else {
            throw new IllegalArgumentException("expected HOST:PORT, dns:///HOST:PORT, unix:PATH or a URL");
        }
        Dialer.check(address.endpoint);
        if (!address.nameServer.isEmpty()) {
            var _ = NameServer.addressOf(address.nameServer);
        }
        return address;
    }

    private static String withPort(String host, int otherwise) {
        return host.matches(".*:\\d+") ? host : host + ":" + otherwise;
    }
}
