// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.util.Set;

/**
 * A configuration of a component that requires a condition, or the component itself if it has none.
 *
 * @param name the same in all frameworks
 * @param version changes with the bundle and with the configuration
 * @param reason why it does not run, unless it {@link #runs}
 * @param bound whether the Service Component Runtime believes that the condition exists
 * @param shared whether a restart would deactivate a configuration of the same component
 * @param filters those with which the Service Component Runtime listens for the condition, without spaces
 */
record Dependent(
        String name,
        Spec type,
        int version,
        State state,
        String reason,
        boolean bound,
        boolean shared,
        Set<String> filters) {
    /** A component description; {@code injected} if its constructor has parameters. */
    record Spec(long bundle, String name, String implementation, boolean injected) {}

    enum State {
        /** It would not run even with the condition. */
        BLOCKED,
        /** It lacks only the condition, or services that come with it. */
        WAITING,
        ACTIVATING,
        FAILED,
        /** Its service is registered, and nobody uses it. */
        DELAYED,
        ACTIVE
    }

    /**
     * Returns whether it needs only the service of a singleton. That may differ between frameworks, and between a
     * leader and the others.
     */
    boolean isIndirect() {
        return filters.isEmpty();
    }

    boolean runs() {
        return state == State.ACTIVE || state == State.DELAYED;
    }

    boolean isSatisfied() {
        return state != State.BLOCKED && state != State.WAITING;
    }
}
