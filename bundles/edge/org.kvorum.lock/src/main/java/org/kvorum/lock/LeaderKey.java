// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lock;

import static org.kvorum.bytes.wire.WireReader.findBytes;
import static org.kvorum.bytes.wire.WireReader.findNumber;

import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;

/**
 * The leader key that the winner of an election receives ({@code v3electionpb.LeaderKey}).
 *
 * @param name the election
 * @param key the candidate's key
 * @param createRevision the revision that created it
 * @param lease the lease that the key is attached to
 */
record LeaderKey(Bytes name, Bytes key, long createRevision, long lease) {
    static LeaderKey decode(Bytes message) {
        return new LeaderKey(
                findBytes(1, message), findBytes(2, message), findNumber(3, message), findNumber(4, message));
    }

    void writeTo(WireWriter out) {
        out.bytes(1, name).bytes(2, key).varint(3, createRevision).varint(4, lease);
    }
}
