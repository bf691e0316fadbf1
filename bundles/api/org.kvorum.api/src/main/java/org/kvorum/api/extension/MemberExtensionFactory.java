// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.extension;

import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.env.Environment;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.settings.MemberSettings;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Opens a {@link MemberExtension} for each member that enables it. A whiteboard service in OSGi; without OSGi, it is
 * found by the {@link java.util.ServiceLoader}. A member uses the factories that exist when it starts, and restarts if
 * one of them is unregistered. Thread-safe.
 */
@ConsumerType
public interface MemberExtensionFactory {
    /** Returns a short name in lower case; see {@link RequiredExtension#name}. */
    String name();

    /** Returns whether a member with these settings uses the extension. */
    boolean isEnabled(MemberSettings settings);

    /**
     * Returns whether the services that the extension needs are there. In OSGi, the member waits until they are, and
     * checks again whenever the properties of this service are set.
     */
    default boolean isReady(MemberSettings settings) {
        return true;
    }

    /** Logs what is missing, when a member has waited some seconds for {@link #isReady}. */
    default void warnOfMissing(MemberSettings settings) {}

    /**
     * Returns whether the extension {@linkplain MemberExtension#recover recovers} a member that is empty or cannot run
     * on its data. It is opened once, and kept when the member restarts; other extensions are opened for each run. A
     * member has at most one such extension.
     */
    default boolean recovers() {
        return false;
    }

    /**
     * Returns whether the extension needs the {@linkplain MemberExtension#applied applied entries}. The member then
     * also writes the time into each entry that it proposes.
     */
    default boolean followsLog() {
        return false;
    }

    /**
     * Opens the extension of one member, before the member opens its data directory. Must not change a file.
     *
     * @param parts has at least the {@link Environment}, and the other extension factories
     * @throws StartException if a setting of the extension is invalid
     */
    MemberExtension open(MemberSettings settings, PartSource parts, OfflineTools tools, Metrics metrics);
}
