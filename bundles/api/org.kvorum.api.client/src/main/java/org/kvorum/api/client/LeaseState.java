// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.time.Duration;
import java.util.List;
import org.kvorum.bytes.Bytes;

/**
 * The state of a lease.
 *
 * @param id the lease
 * @param granted the granted TTL; may be longer than requested
 * @param remaining the time left, in whole seconds
 * @param keys the attached keys, if requested
 */
public record LeaseState(long id, Duration granted, Duration remaining, List<Bytes> keys) {
    public LeaseState {
        keys = List.copyOf(keys);
    }
}
