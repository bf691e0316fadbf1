// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher;

import org.osgi.framework.BundleContext;

/** A party outside the framework that is notified about the state of the member. */
interface Audience {
    /** Called once when clients are served, on a thread of its own, which may block. */
    void ready();

    /** Called on the same thread before {@link #ready()}, while the platform bundles are not started yet. */
    default void beforePlatform(BundleContext context) {}

    /** Returns whether the platform bundles must be started before {@link #ready()}. */
    default boolean waitsForPlatform() {
        return false;
    }

    /** Called when the process is about to exit. */
    void stopping();
}
