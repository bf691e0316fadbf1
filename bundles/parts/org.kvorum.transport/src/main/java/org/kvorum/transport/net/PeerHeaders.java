// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.transport.TransportOptions;

/** The headers that identify peers to each other, and the rules for rejecting requests. Thread-safe. */
public final class PeerHeaders {
    /** The sender's id. */
    public static final String FROM = "X-Server-From";
    /** The sender's version. */
    public static final String VERSION = "X-Server-Version";
    /** The lowest version that the sender supports. */
    public static final String MIN_CLUSTER_VERSION = "X-Min-Cluster-Version";
    /** The cluster's id. */
    public static final String CLUSTER_ID = "X-Etcd-Cluster-ID";
    /** The peer URLs of the sender. */
    public static final String PEER_URLS = "X-PeerURLs";
    /** The receiver's id. */
    public static final String TO = "X-Raft-To";

    /** Present if the sender accepts proposals that are bound to a term. */
    public static final String BOUND_PROPOSALS = "X-Kvorum-Bound-Proposals";

    /** The rejection of an incompatible version. Peers compare these strings, so they must not change. */
    public static final String INCOMPATIBLE_VERSION = "incompatible version";
    /** The rejection of another cluster's member. */
    public static final String CLUSTER_ID_MISMATCH = "cluster ID mismatch";
    /** The rejection of a request for another member. */
    public static final String TO_MISMATCH = "to field mismatch";
    /** The rejection of a message for another member, such as the one that had this address before. */
    public static final String WRONG_RECEIVER = "cannot process message to mismatch member";

    private final String localId;
    private final String clusterId;
    private final String version;
    private final String minClusterVersion;
    private final String peerUrls;
    private final Release local;
    private final Release minCluster;

    /** Creates the headers of a member. */
    public PeerHeaders(TransportOptions options) {
        localId = Long.toHexString(options.localId());
        clusterId = Long.toHexString(options.clusterId());
        version = options.serverVersion();
        minClusterVersion = options.minClusterVersion();
        peerUrls = String.join(",", options.advertisedUrls());
        local = Release.parse(version).orElseThrow();
        minCluster = Release.parse(minClusterVersion).orElseThrow();
    }

    /** Returns this member's id in the form for paths and headers. */
    public String localId() {
        return localId;
    }

    /** Returns the cluster's id in the form for headers. */
    public String clusterId() {
        return clusterId;
    }

    /** Returns this member's version. */
    public String version() {
        return version;
    }

    /** Adds the headers of this member to a request. */
    public void stamp(HttpHeaders headers) {
        headers.set(FROM, localId)
                .set(VERSION, version)
                .set(MIN_CLUSTER_VERSION, minClusterVersion)
                .set(CLUSTER_ID, clusterId);
        if (!peerUrls.isEmpty()) {
            headers.set(PEER_URLS, peerUrls);
        }
    }

    /** Returns the reason to reject a request, or empty. */
    public Optional<String> refusal(HttpHeaders request) {
        var theirs = Release.parse(request.get(VERSION));
        var theirMin = Release.parse(request.get(MIN_CLUSTER_VERSION));
        if (theirs.isEmpty()
                || theirs.get().compareTo(minCluster) < 0
                || theirMin.isEmpty()
                || local.compareTo(theirMin.get()) < 0) {
            return Optional.of(INCOMPATIBLE_VERSION);
        }
        return clusterId.equals(request.get(CLUSTER_ID)) ? Optional.empty() : Optional.of(CLUSTER_ID_MISMATCH);
    }

    /** Returns whether the writer of a stream supports the current kinds of streams. All versions since 3.0 do. */
    public boolean knowsStreams(HttpHeaders response) {
        var theirs = Release.parse(response.get(VERSION));
        return theirs.isPresent() && minCluster.compareTo(theirs.get()) <= 0;
    }

    /** Returns whether the response to a message says that its sender was removed from the cluster. */
    public static boolean saysRemoved(int status, String text) {
        return status == 403 && !text.contains(WRONG_RECEIVER);
    }

    /** Parses the id in a path or header; empty if it is invalid. */
    public static Optional<Long> id(@Nullable String hex) {
        if (hex == null || hex.startsWith("+") || hex.startsWith("-")) {
            return Optional.empty();
        }
        try {
            return Optional.of(Long.parseUnsignedLong(hex, 16));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** The major and minor number of a version. */
    private record Release(int major, int minor) implements Comparable<Release> {
        /** The version of peers that send none: they are older than the header. */
        private static final Release UNTOLD = new Release(2, 0);

        static Optional<Release> parse(@Nullable String text) {
            if (text == null || text.isEmpty()) {
                return Optional.of(UNTOLD);
            }
            var parts = text.split("\\.", 3);
            try {
                return parts.length < 3
                        ? Optional.empty()
                        : Optional.of(new Release(Integer.parseInt(parts[0]), Integer.parseInt(parts[1])));
            } catch (NumberFormatException e) {
                return Optional.empty();
            }
        }

        @Override
        public int compareTo(Release other) {
            return major == other.major ? Integer.compare(minor, other.minor) : Integer.compare(major, other.major);
        }
    }
}
