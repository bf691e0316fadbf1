// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.policy;

import org.kvorum.api.auth.AuthView;
import org.kvorum.api.env.Environment;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.lease.LeaseView;
import org.kvorum.api.member.StartException;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.settings.MemberSettings;
import org.osgi.annotation.versioning.ProviderType;

/** Opens the policies of members. Thread-safe. */
@ProviderType
public interface PolicyFactory {
    /**
     * Opens the policy of a member. It only reads the store, the leases and the users.
     *
     * @throws StartException if a file that the settings name cannot be used
     */
    RequestPolicy open(
            KvStore store,
            LeaseView lessor,
            AuthView auth,
            MemberSettings settings,
            Environment environment,
            Metrics metrics);
}
