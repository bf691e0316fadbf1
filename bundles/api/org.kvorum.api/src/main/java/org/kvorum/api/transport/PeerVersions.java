// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

/**
 * The response of {@code GET /version}.
 *
 * @param server the member's version
 * @param cluster the cluster's version, {@code not_decided} if it is unknown
 * @param storage the database's version, {@code unknown} if it is unknown; empty if the peer does not send it
 */
public record PeerVersions(String server, String cluster, String storage) {}
