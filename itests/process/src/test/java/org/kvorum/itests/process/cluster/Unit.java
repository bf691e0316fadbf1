// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The settings in the unit file of one member.
 *
 * @param directory the directory for its data and logs
 * @param host its address
 * @param peerUrl its advertised peer URL, which may be that of a proxy
 * @param existing whether it joins an existing cluster
 * @param more other flags
 */
public record Unit(
        String name,
        Path directory,
        String host,
        String peerUrl,
        String token,
        String initialCluster,
        boolean existing,
        List<String> more) {
    static final int CLIENT_PORT = 2379;
    static final int PEER_PORT = 2380;

    /** Takes a copy. */
    public Unit {
        more = List.copyOf(more);
    }

    /** Returns the member's data directory. */
    public Path dataDirectory() {
        return directory.resolve("data");
    }

    /** Returns the member's client URL. */
    public String clientUrl() {
        return url(Security.scheme(), host, CLIENT_PORT);
    }

    /** Returns the URL at which the member listens for others. */
    public String listenPeerUrl() {
        return url(peerScheme(), host, PEER_PORT);
    }

    /** A proxy between members cannot read TLS, so there is none then. */
    private String peerScheme() {
        return peerUrl.substring(0, peerUrl.indexOf(':'));
    }

    static String url(String scheme, String host, int port) {
        return scheme + "://" + host + ":" + port;
    }

    Unit withToken(String other) {
        return new Unit(name, directory, host, peerUrl, other, initialCluster, existing, more);
    }

    Unit withInitialCluster(String other, boolean nowExisting) {
        return new Unit(name, directory, host, peerUrl, token, other, nowExisting, more);
    }

    Unit withHost(String other) {
        return new Unit(
                name, directory, other, url(peerScheme(), other, PEER_PORT), token, initialCluster, existing, more);
    }

    /** Returns these settings with more flags. */
    public Unit plus(String... flags) {
        var all = new ArrayList<>(more);
        all.addAll(List.of(flags));
        return new Unit(name, directory, host, peerUrl, token, initialCluster, existing, all);
    }

    /** Returns the flags. */
    public List<String> flags() {
        var flags = new ArrayList<>(List.of(
                "--name",
                name,
                "--data-dir",
                dataDirectory().toString(),
                "--listen-client-urls",
                clientUrl(),
                "--advertise-client-urls",
                clientUrl(),
                "--listen-peer-urls",
                listenPeerUrl(),
                "--initial-advertise-peer-urls",
                peerUrl,
                "--initial-cluster-token",
                token,
                "--initial-cluster",
                initialCluster,
                "--initial-cluster-state",
                existing ? "existing" : "new"));
        flags.addAll(Security.flags(host, URI.create(peerUrl).getHost()));
        flags.addAll(more);
        return flags;
    }
}
