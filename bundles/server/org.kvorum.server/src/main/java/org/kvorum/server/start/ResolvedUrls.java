// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.kvorum.text.Url;

/**
 * Compares peer URLs by their resolved addresses, so that a host name equals its IP address. May block on DNS queries.
 */
final class ResolvedUrls {
    private ResolvedUrls() {}

    /**
     * Returns whether each URL has an equal one in the other collection: same scheme, same port and a common address.
     */
    static boolean same(Collection<String> left, Collection<String> right) {
        return covers(left, right) && covers(right, left);
    }

    private static boolean covers(Collection<String> some, Collection<String> others) {
        return others.stream().allMatch(url -> some.stream().anyMatch(candidate -> same(candidate, url)));
    }

    private static boolean same(String left, String right) {
        if (left.equals(right)) {
            return true;
        }
        Url one;
        Url other;
        try {
            one = Url.parse(left);
            other = Url.parse(right);
        } catch (IllegalArgumentException e) {
            // etcd stores any text as the URL of a member that is updated. It equals only itself.
            return false;
        }
        return one.scheme().equals(other.scheme())
                && !one.host().isEmpty()
                && !other.host().isEmpty()
                && !one.port().isEmpty()
                && one.port().equals(other.port())
                && !Collections.disjoint(addresses(one.host()), addresses(other.host()));
    }

    private static Set<InetAddress> addresses(String host) {
        try {
            return Set.copyOf(List.of(InetAddress.getAllByName(host)));
        } catch (UnknownHostException e) {
            return Set.of();
        }
    }
}
