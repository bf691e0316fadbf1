// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import org.osgi.framework.BundleContext;

/** Follows the start and the stop of a {@link OsgiContainer}. */
public interface LifecycleListener {
    /** Called once when clients are served, on its own thread, which may block. */
    void ready();

    /** Called on the same thread before {@link #ready()}, while the platform bundles are not started yet. */
    default void beforePlatform(BundleContext context) {}

    /** Returns whether the platform bundles must be started before {@link #ready()}. */
    default boolean waitsForPlatform() {
        return false;
    }

    /** Called when the process is about to exit. */
    default void stopping() {}
}
