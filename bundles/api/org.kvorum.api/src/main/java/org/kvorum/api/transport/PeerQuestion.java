// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

/**
 * Names a question that one member has for a bundle of another one. The question itself is not sent: the other member
 * fetches it from the address in its member list. So only a member can ask, also where the port has no TLS.
 *
 * @param sender the id of the member that sends this name: first the one that asks, then the one that fetches
 * @param topic selects the bundle that answers; lower-case letters and dots
 * @param ticket a random text that is valid for one fetch; letters, digits and hyphens
 */
public record PeerQuestion(long sender, String topic, String ticket) {}
