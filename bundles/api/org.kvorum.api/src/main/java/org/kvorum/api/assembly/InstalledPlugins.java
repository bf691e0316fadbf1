// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.assembly;

import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The jars in the plugin directories of this process. A service of the bundle with the shell's commands. Thread-safe; a
 * call may wait for the framework.
 */
@ProviderType
public interface InstalledPlugins {
    /**
     * Returns the plugins in the order of their installation; none if the framework is not that of Kvorum's launcher.
     */
    List<Plugin> list();

    /**
     * A jar in a plugin directory.
     *
     * @param file its name
     * @param bundleId the id of its bundle; empty if it has none
     * @param detail for humans: the name and version of its bundle, or why it does not work
     */
    record Plugin(String file, OptionalLong bundleId, State state, String detail) {}

    /** The states of a plugin. */
    enum State {
        /** Its bundle and all its components work. */
        ACTIVE,
        /** It was rejected, or its bundle or one of its components does not start. */
        FAILED,
        /** An earlier version works, because the new jar was rejected. */
        OUTDATED,
        /** An operator has stopped its bundle. */
        STOPPED,
        /** An operator has uninstalled its bundle. */
        UNINSTALLED;

        /** Returns the name for humans. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
