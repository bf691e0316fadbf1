// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.discovery;

/**
 * The initial members of a cluster. All initial members must find the same URLs and the same token, because the ids are
 * derived from them. Names may differ, because each member publishes its own later.
 *
 * @param initialCluster names and peer URLs in the form of {@code --initial-cluster}, including those of this member
 * @param token the cluster token, in place of {@code --initial-cluster-token}
 */
public record DiscoveredCluster(String initialCluster, String token) {}
