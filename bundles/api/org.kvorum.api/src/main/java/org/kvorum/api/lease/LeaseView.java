// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.lease;

import java.util.List;
import java.util.Optional;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.KeyAccess;
import org.osgi.annotation.versioning.ProviderType;

/** Read-only access to the leases as they are applied on this member. Thread-safe; never blocks. */
@ProviderType
public interface LeaseView {

    /** Returns whether the lease exists. */
    boolean exists(long id);

    /** Returns the lease, in constant time. Copying its keys takes linear time, in which no lease can change. */
    Optional<Lessor.LeaseInfo> lookup(long id, boolean withKeys);

    /** Returns all ids, the next lease to expire first. */
    List<Long> leases();

    /** Returns the keys of a key access; for a lease, those that are attached now. */
    default List<KeyRange> keysOf(KeyAccess touch) {
        return touch.lease() == 0
                ? List.of(touch.keys())
                : lookup(touch.lease(), true).stream()
                        .flatMap(lease -> lease.keys().stream())
                        .map(KeyRange::single)
                        .toList();
    }

    /** Returns how many leases there are. */
    int size();
}
