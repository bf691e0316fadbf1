// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.BlockingClient;
import org.kvorum.cli.command.CommandHandler;

/** The parts that the commands of this package share. */
final class HistorySupport {
    private HistorySupport() {}

    /** Returns a subcommand that reports the errors of its calls like every other command. */
    static CommandHandler of(CommandHandler subcommand) {
        return call -> {
            try {
                return subcommand.run(call);
            } catch (KvorumException refusal) {
                throw BlockingClient.failure(CommandFailure.ERROR, "", refusal);
            }
        };
    }

    /** Returns whether a call was refused for the size of its request or of its response. */
    static boolean isTooLarge(KvorumException refusal) {
        return refusal.code() == ErrorCode.REQUEST_TOO_LARGE
                || (refusal.code() == ErrorCode.OTHER && refusal.status() == StatusCode.RESOURCE_EXHAUSTED);
    }

    /** Returns a revision of the command line. A request would take 0 as the current one, so it is refused. */
    static long revision(String name, long given) {
        if (given < 1) {
            throw CommandFailure.badArguments(name + " must be 1 or more");
        }
        return given;
    }
}
