// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lock;

import static org.kvorum.bytes.wire.WireReader.findBytes;
import static org.kvorum.bytes.wire.WireReader.findNumber;

import org.kvorum.bytes.Bytes;

/**
 * The fields of {@code v3lockpb.LockRequest} and {@code v3electionpb.CampaignRequest}, which differ only in the value.
 *
 * @param name the lock or election
 * @param lease the lease to hold it with, 0 for a new one
 * @param value the value that a candidate proclaims
 */
record NameLeaseValue(Bytes name, long lease, Bytes value) {
    static NameLeaseValue decode(Bytes message) {
        return new NameLeaseValue(findBytes(1, message), findNumber(2, message), findBytes(3, message));
    }
}
