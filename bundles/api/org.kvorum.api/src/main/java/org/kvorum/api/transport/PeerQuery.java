// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

/**
 * Names a query that one member has for a bundle of another one. The query itself is not sent: the other member fetches
 * it from the address in its member list. So only a member can send a query, also where the port has no TLS.
 *
 * @param sender the id of the member that sends this name: first the one that queries, then the one that fetches
 * @param topic selects the bundle that responds; lower-case letters and dots
 * @param ticket a random string that is valid for one fetch; letters, digits and hyphens
 */
public record PeerQuery(long sender, String topic, String ticket) {}
