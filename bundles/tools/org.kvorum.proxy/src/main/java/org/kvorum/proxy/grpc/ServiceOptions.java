// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The flags for the treatment of keys, and for the list of proxies. */
final class ServiceOptions {
    @Option(
            names = "--advertise-client-url",
            paramLabel = "HOST:PORT",
            description = "Address of this proxy for clients that ask for the members (default ${DEFAULT-VALUE})."
                    + " If empty, clients get the addresses of the members.")
    private String advertisedUrl = "127.0.0.1:23790";

    @Option(
            names = "--resolver-prefix",
            paramLabel = "KEY",
            description = "Register this proxy below this key, so that clients get the addresses of all proxies.")
    private String registryPrefix = "";

    @Option(
            names = "--resolver-ttl",
            paramLabel = "SECONDS",
            description = "How long the registration remains after the proxy was killed.")
    private long ttlSeconds;

    @Option(
            names = "--namespace",
            paramLabel = "PREFIX",
            description = "Put the keys of all clients below this prefix. Clients do not see it.")
    private String namespace = "";

    @Option(
            names = "--experimental-leasing-prefix",
            paramLabel = "PREFIX",
            description = "Answer reads of single keys from memory, with leasing keys below this prefix."
                    + " All writers must use a proxy with the same prefix.")
    private String leasingPrefix = "";

    @Option(
            names = "--experimental-serializable-ordering",
            description = "Never answer a serializable read with an older revision than before.")
    private boolean ordersReads;

    @Option(
            names = {"--debug", "--experimental-enable-grpc-logging"},
            description = "Accepted for compatibility; has no effect.")
    private boolean ignored;

    /**
     * Returns the settings.
     *
     * @throws IllegalArgumentException if flags contradict each other
     */
    ProxyServices.Settings settings() {
        if (registryPrefix.isEmpty() != (ttlSeconds < 1)) {
            throw new IllegalArgumentException(
                    "--resolver-prefix and --resolver-ttl need each other, and the latter must be at least 1");
        }
        if (!registryPrefix.isEmpty() && advertisedUrl.isEmpty()) {
            throw new IllegalArgumentException("--resolver-prefix needs --advertise-client-url, which is empty");
        }
        var registry =
                new ProxyRegistry.Settings(hostName(), advertisedUrl, registryPrefix, Duration.ofSeconds(ttlSeconds));
        return new ProxyServices.Settings(namespace, leasingPrefix, ordersReads, registry);
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }
}
