// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb.history;

import org.kvorum.api.client.KvorumException;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Client;
import org.kvorum.cli.command.Verb;

/** The parts that the commands of this package share. */
final class Verbs {
    private Verbs() {}

    /** Returns a verb that reports the errors of its calls like every other command. */
    static Verb of(Verb verb) {
        return call -> {
            try {
                return verb.run(call);
            } catch (KvorumException refusal) {
                throw Client.failure(CommandFailure.ERROR, "", refusal);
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
