// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.etcd;

import org.kvorum.api.discovery.DiscoveryException;
import org.kvorum.text.HostPort;
import org.kvorum.text.Url;

/**
 * The address of the discovery service.
 *
 * @param secure whether it needs TLS
 * @param host a name, or an address without brackets
 */
record RegistryEndpoint(boolean secure, String host, int port) {

    /**
     * Parses {@code http://host:port} or {@code https://host:port}.
     *
     * @param secureByDefault whether an address without a scheme needs TLS
     */
    static RegistryEndpoint parse(String text, boolean secureByDefault) {
        try {
            var url = Url.ofMember(text.contains("://") ? text : (secureByDefault ? "https://" : "http://") + text);
            var address = url.address();
            if (!url.isSocket() && !address.host().isEmpty() && address.port() > 0) {
                return new RegistryEndpoint(url.isSecure(), address.host(), address.port());
            }
        } catch (IllegalArgumentException e) {
            // reported below
        }
        throw new DiscoveryException(
                "--discovery-endpoints: \"" + text + "\" is not of the form http://host:port or https://host:port");
    }

    @Override
    public String toString() {
        return new HostPort(host, port).toString();
    }
}
