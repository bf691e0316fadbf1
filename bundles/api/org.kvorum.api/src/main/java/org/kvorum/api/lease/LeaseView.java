// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.lease;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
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

    /** Returns the first key of the lease that is not less than {@code from}, if any, in logarithmic time. */
    @Nullable
    Bytes firstKey(long id, Bytes from);

    /** Returns how many leases there are. */
    int size();
}
