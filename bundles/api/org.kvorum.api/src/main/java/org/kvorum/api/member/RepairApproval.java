// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;

/**
 * An operator's permission for a member to quarantine its data and rejoin with a new ID: the request of
 * {@link ApiMethod#APPROVE_REPAIR}. It names the state that the operator has seen.
 *
 * @param token that of the member's {@link RepairReport.Request}
 * @param term the Raft term of the cluster
 * @param revision the revision of the cluster
 */
public record RepairApproval(long token, long term, long revision) {
    /** Returns the message {@code ApproveRepairRequest} of {@code kvorum.proto}. */
    public Bytes encode() {
        return new WireWriter(32)
                .varint(1, token)
                .varint(2, term)
                .varint(3, revision)
                .toBytes();
    }

    /**
     * Reads that message.
     *
     * @throws org.kvorum.bytes.wire.WireFormatException if it is malformed
     */
    public static RepairApproval decode(Bytes in) {
        return new RepairApproval(
                WireReader.findNumber(1, in), WireReader.findNumber(2, in), WireReader.findNumber(3, in));
    }
}
