// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The identity and the settings of a member's transport.
 *
 * @param localId the member's id
 * @param clusterId the cluster's id; peers with another one are rejected
 * @param serverVersion the member's version, {@code major.minor.patch}
 * @param minClusterVersion the lowest version of a peer that is accepted
 * @param advertisedUrls the URLs that it advertises to its peers
 * @param snapDirectory where received databases are stored, as {@code <index %016x>.snap.db}
 * @param readTimeout how long a connection may receive nothing
 * @param writeTimeout how long a write may make no progress
 * @param dialTimeout how long connecting may take
 */
public record TransportOptions(
        long localId,
        long clusterId,
        String serverVersion,
        String minClusterVersion,
        List<String> advertisedUrls,
        Path snapDirectory,
        Duration readTimeout,
        Duration writeTimeout,
        Duration dialTimeout) {
    public TransportOptions {
        advertisedUrls = List.copyOf(advertisedUrls);
    }
}
