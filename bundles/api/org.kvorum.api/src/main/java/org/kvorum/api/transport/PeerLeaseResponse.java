// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

import java.util.List;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ProviderType;

/** The primary lessor's response to another member. */
@ProviderType
public sealed interface PeerLeaseResponse {
    /** The lease was renewed and has its full TTL again. */
    record Renewed(long leaseId, long ttlSeconds) implements PeerLeaseResponse {}

    /**
     * The lease exists.
     *
     * @param keys the attached keys, if requested
     */
    record Alive(long leaseId, long remainingSeconds, long grantedSeconds, List<Bytes> keys)
            implements PeerLeaseResponse {
        public Alive {
            keys = List.copyOf(keys);
        }
    }

    /** There is no such lease. */
    record NotFound() implements PeerLeaseResponse {}

    /** The member has not applied enough of the log to know. */
    record Behind() implements PeerLeaseResponse {}

    /** The request was rejected for another reason, usually because the member is not the primary. */
    record Refused(String reason) implements PeerLeaseResponse {}
}
