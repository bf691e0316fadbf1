// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lock;

import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;

/**
 * The fields of {@code v3electionpb.ResignRequest} and {@code ProclaimRequest}, which differ only in the value.
 *
 * @param leader the leader, {@code null} if the field is missing
 * @param value the proclaimed value
 */
record LeaderMessage(@Nullable LeaderKey leader, Bytes value) {
    static LeaderMessage decode(Bytes message) {

        var leader = WireReader.findMessage(1, message);
        return new LeaderMessage(leader == null ? null : LeaderKey.decode(leader), WireReader.findBytes(2, message));
    }
}
