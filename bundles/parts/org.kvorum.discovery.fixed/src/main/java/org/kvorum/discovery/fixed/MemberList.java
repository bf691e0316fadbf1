// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.fixed;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.kvorum.spi.discovery.DiscoveryException;

/** The peer URLs of the members by name. */
record MemberList(Map<String, List<String>> urlsByName) {
    /** Parses {@code name=url} pairs, separated by commas. A member with several URLs has several pairs. */
    static MemberList parse(String text) {
        var urlsByName = new TreeMap<String, TreeSet<String>>();
        for (var pair : text.split(",", -1)) {
            // Like etcd, ignore superfluous commas.
            if (!pair.isBlank()) {
                int equals = pair.indexOf('=');
                if (equals <= 0) {
                    throw new DiscoveryException("--initial-cluster: \"" + pair + "\" is not of the form name=url");
                }
                urlsByName
                        .computeIfAbsent(pair.substring(0, equals), name -> new TreeSet<>())
                        .add(PeerUrlCheck.check(pair.substring(equals + 1)));
            }
        }
        if (urlsByName.isEmpty()) {
            throw new DiscoveryException("--initial-cluster lists no member");
        }
        var copy = new TreeMap<String, List<String>>();
        urlsByName.forEach((name, urls) -> copy.put(name, List.copyOf(urls)));
        return new MemberList(copy);
    }

    /** Returns the sorted pairs. */
    String text() {
        return urlsByName.entrySet().stream()
                .flatMap(member -> member.getValue().stream().map(url -> member.getKey() + "=" + url))
                .collect(Collectors.joining(","));
    }
}
