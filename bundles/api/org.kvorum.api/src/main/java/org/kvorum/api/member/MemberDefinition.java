// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import org.kvorum.settings.MemberSettings;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The settings of one member in this framework. A member exists for each such service, with the name in
 * {@link KvorumMember#NAME}, as long as the service is registered. When a dynamic setting changes, the service's
 * properties are modified; trackers then read {@link #current()} again. Thread-safe.
 */
@ProviderType
public interface MemberDefinition {
    /**
     * Service property: {@code true} for the member that the process was started for. If that member fails, the process
     * exits.
     */
    String MAIN = "kvorum.main";

    /** Returns the current settings. */
    MemberSettings current();
}
