// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import org.osgi.annotation.versioning.ConsumerType;

/** Runs a command. */
@ConsumerType
@FunctionalInterface
public interface CommandHandler {
    /** The exit code of a command that runs until it is interrupted: 128 + SIGINT, as in a shell. */
    int INTERRUPTED_BY_SIGNAL = 130;

    /**
     * Runs the command on the thread of the caller.
     *
     * @return the exit code
     * @throws org.kvorum.cli.CommandFailure if it fails
     */
    int run(Invocation call);
}
