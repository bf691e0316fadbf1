// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import org.osgi.annotation.versioning.ConsumerType;

/** Opens the connections of a command line. Called once, and again by a command that needs a second cluster. */
@ConsumerType
@FunctionalInterface
public interface Connector {
    /**
     * Creates connections without waiting until they are established.
     *
     * @param flags of the command, and the global ones; a shell has no flags for connections
     * @throws CommandFailure if the flags contradict each other or name files that cannot be read
     */
    Connections connect(Values flags);
}
