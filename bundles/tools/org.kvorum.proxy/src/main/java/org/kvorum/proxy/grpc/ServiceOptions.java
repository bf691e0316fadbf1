// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import org.kvorum.cli.Values;
import org.kvorum.cli.flags.Flag;

/** The flags for the treatment of keys, and for the list of proxies. */
record ServiceOptions(Values flags) {
    static final List<Flag> FLAGS = List.of(
            Flag.text(
                            "advertise-client-url",
                            "127.0.0.1:23790",
                            "address of this proxy to advertise in the member list; if empty, clients get the"
                                    + " addresses of the members")
                    .taking("HOST:PORT"),
            Flag.text(
                            "resolver-prefix",
                            "",
                            "register this proxy under this key prefix, so that clients get the addresses of all proxies")
                    .taking("KEY"),
            Flag.number("resolver-ttl", 0, "TTL of the registration, in seconds")
                    .taking("SECONDS"),
            Flag.text("namespace", "", "namespace: a prefix for the keys of all clients, which they do not see")
                    .taking("PREFIX"),
            Flag.text(
                            "experimental-leasing-prefix",
                            "",
                            "cache reads of single keys, with leasing keys under this prefix; all writers must use a"
                                    + " proxy with the same prefix")
                    .taking("PREFIX"),
            Flag.flag(
                    "experimental-serializable-ordering",
                    "ensure that serializable reads never return an older revision than before"),
            Flag.flag("debug", "accepted for compatibility; has no effect"),
            Flag.flag("experimental-enable-grpc-logging", "accepted for compatibility; has no effect"));

    /**
     * Returns the settings.
     *
     * @throws IllegalArgumentException if flags contradict each other
     */
    ProxyServices.Settings settings() {
        if (flags.text("resolver-prefix").isEmpty() != (flags.number("resolver-ttl") < 1)) {
            throw new IllegalArgumentException(
                    "--resolver-prefix and --resolver-ttl must be used together, and the TTL must be at least 1");
        }
        if (!flags.text("resolver-prefix").isEmpty()
                && flags.text("advertise-client-url").isEmpty()) {
            throw new IllegalArgumentException("--resolver-prefix requires --advertise-client-url, which is empty");
        }
        var registry = new ProxyRegistry.Settings(
                hostName(),
                flags.text("advertise-client-url"),
                flags.text("resolver-prefix"),
                Duration.ofSeconds(flags.number("resolver-ttl")));
        return new ProxyServices.Settings(
                flags.text("namespace"),
                flags.text("experimental-leasing-prefix"),
                flags.is("experimental-serializable-ordering"),
                registry);
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }
}
