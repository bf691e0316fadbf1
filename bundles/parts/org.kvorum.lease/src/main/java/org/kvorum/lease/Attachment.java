// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lease;

import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;

/**
 * A key that is attached to a lease, as a node of the lease's linked list. A list costs the same for each key, while
 * one set for each lease would waste memory on leases with few keys.
 */
final class Attachment {
    final Bytes key;
    final Lease lease;

    @Nullable
    Attachment previous;

    @Nullable
    Attachment next;

    Attachment(Bytes key, Lease lease) {
        this.key = key;
        this.lease = lease;
    }
}
