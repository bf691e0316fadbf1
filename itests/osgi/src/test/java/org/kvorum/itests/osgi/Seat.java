// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.kvorum.itests.support.FreePorts;

/**
 * The name, directory and addresses of a member, which stay the same in the next framework.
 *
 * @param name the member's name
 * @param directory the directory for the member's data and the framework's state
 * @param clientUrl the URL for clients
 * @param peerUrl the URL for other members
 * @param flags additional flags
 */
record Seat(String name, Path directory, String clientUrl, String peerUrl, Map<String, String> flags) {
    /**
     * Returns a seat with free ports on a loopback address that no other test uses, and that outgoing connections do
     * not use.
     */
    static Seat free(Path parent, String name) {
        var random = ThreadLocalRandom.current();
        return at(
                "127." + random.nextInt(1, 64) + "." + random.nextInt(1, 250) + "." + random.nextInt(1, 250),
                parent,
                name);
    }

    /** Returns a seat with free ports of an address. */
    static Seat at(String host, Path parent, String name) {
        var ports = FreePorts.of(host, 2);
        return new Seat(
                name,
                parent.resolve(name),
                "http://" + host + ":" + ports[0],
                "http://" + host + ":" + ports[1],
                Map.of());
    }

    /** Returns the seats of a new cluster, with an election timeout that is long enough for a busy machine. */
    static List<Seat> cluster(Path parent, String... names) {
        var alone = List.of(names).stream().map(name -> free(parent, name)).toList();
        var initialMembers =
                alone.stream().map(seat -> seat.name() + "=" + seat.peerUrl()).collect(Collectors.joining(","));
        return alone.stream()
                .map(seat -> seat.with("initial-cluster", initialMembers)
                        .with("heartbeat-interval", "250")
                        .with("election-timeout", "2500"))
                .toList();
    }

    Seat with(String flag, String value) {
        var more = new LinkedHashMap<>(flags);
        more.put(flag, value);
        return new Seat(name, directory, clientUrl, peerUrl, Map.copyOf(more));
    }

    Path dataDir() {
        return directory.resolve("data");
    }

    int peerPort() {
        return Integer.parseInt(peerUrl.substring(peerUrl.lastIndexOf(':') + 1));
    }

    /** Returns the framework properties with these settings. */
    Map<String, String> properties() {
        var all = new LinkedHashMap<String, String>();
        all.put("name", name);
        all.put("data-dir", dataDir().toString());
        all.put("listen-client-urls", clientUrl);
        all.put("advertise-client-urls", clientUrl);
        all.put("listen-peer-urls", peerUrl);
        all.put("initial-advertise-peer-urls", peerUrl);
        all.put("initial-cluster", name + "=" + peerUrl);
        all.putAll(flags);
        var properties = new LinkedHashMap<String, String>();
        all.forEach((flag, value) -> properties.put("kvorum.config." + flag, value));
        return properties;
    }
}
