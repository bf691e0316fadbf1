// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import org.kvorum.bytes.Bytes;

/**
 * A client in the queue of a lock or an election.
 *
 * @param name the lock or election
 * @param key the key that stands for the client
 * @param lease the lease that the key is attached to
 * @param createRevision the revision that created the key; the lowest of a queue is first
 * @param revision the revision at which the key was created or found
 * @param value the value of the key
 * @param first whether no other contender was before this one
 */
public record Contender(
        Bytes name, Bytes key, long lease, long createRevision, long revision, Bytes value, boolean first) {}
