// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lock;

import static org.kvorum.bytes.WireReader.BYTES;
import static org.kvorum.bytes.WireReader.VARINT;

import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireReader;
import org.kvorum.bytes.WireWriter;

/**
 * The proof of leadership that the winner of an election receives ({@code v3electionpb.LeaderKey}).
 *
 * @param name the election
 * @param key the candidate's key
 * @param createRevision the revision that created it
 * @param lease the lease that the key is attached to
 */
record LeaderKey(Bytes name, Bytes key, long createRevision, long lease) {
    static LeaderKey decode(Bytes message) {
        Bytes name = Bytes.EMPTY;
        Bytes key = Bytes.EMPTY;
        long createRevision = 0;
        long lease = 0;
        var in = new WireReader(message);
        while (in.next()) {
            switch (in.tag()) {
                case BYTES + 1 -> name = in.bytes();
                case BYTES + 2 -> key = in.bytes();
                case VARINT + 3 -> createRevision = in.varint();
                case VARINT + 4 -> lease = in.varint();
                default -> in.skip();
            }
        }
        return new LeaderKey(name, key, createRevision, lease);
    }

    void writeTo(WireWriter out) {
        out.bytes(1, name).bytes(2, key).varint(3, createRevision).varint(4, lease);
    }
}
