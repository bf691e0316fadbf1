// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.fixed;

import org.kvorum.spi.discovery.DiscoveryException;
import org.kvorum.spi.discovery.PeerUrl;

/** Checks peer URLs with the rules and error messages of etcd. */
final class PeerUrlCheck {
    private PeerUrlCheck() {}

    /** Returns the URL without surrounding spaces. */
    static String check(String text) {
        try {
            return PeerUrl.parse(text).text();
        } catch (IllegalArgumentException e) {
            throw new DiscoveryException("--initial-cluster: " + e.getMessage());
        }
    }
}
