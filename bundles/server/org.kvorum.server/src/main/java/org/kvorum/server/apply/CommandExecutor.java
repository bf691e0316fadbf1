// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.apply;

import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.command.Envelope;

/**
 * Applies commands to the state. Each guard is an executor that wraps the next one, in this order: corrupt alarm, space
 * alarm, permissions, quota, execution. This is the design of etcd's appliers. Called on the apply loop; deterministic.
 */
@FunctionalInterface
public interface CommandExecutor {
    /**
     * Applies a command.
     *
     * @param request the command, with its user
     * @param index the index of its log entry
     * @param wanted whether a caller on this member waits for the result; if not, reads are skipped
     */
    Outcome execute(Envelope request, long index, boolean wanted);

    /** The outcome of a command. */
    sealed interface Outcome {
        /** The command was applied. */
        record Done(ApplyResult result) implements Outcome {}

        /** The command was rejected, or it was applied but is answered with an error because it exceeded the quota. */
        record Refused(ErrorCode error) implements Outcome {}
    }
}
