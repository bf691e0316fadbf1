// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client.status;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** The state of one subscription to shared configurations. */
@ProviderType
public interface SubscriptionStatus {
    /** The state of one PID or key. The detail is a problem, or has the names of the properties. */
    record Item(String prefix, String name, String state, String detail) {}

    /** Returns the current items. Never blocks. */
    List<Item> items();
}
