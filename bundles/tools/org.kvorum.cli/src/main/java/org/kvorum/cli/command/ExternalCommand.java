// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.kvorum.cli.CommandFailure;

/** Runs an external command, and reports failures with Go's error messages. */
public final class ExternalCommand {
    private ExternalCommand() {}

    /** Fails if there is an executable and the host runs none. */
    public static void check(List<String> external, Invocation call) {
        if (!external.isEmpty() && call.execution().host().processRunner().isEmpty()) {
            throw new CommandFailure(
                    CommandFailure.BAD_FEATURE, "a shell inside a member cannot run external commands");
        }
    }

    /** Runs an executable, and fails with its exit status unless that is 0. */
    public static void run(Invocation call, List<String> words, Map<String, String> variables) {
        int status;
        try {
            status = call.execution().host().processRunner().orElseThrow().run(words, variables);
        } catch (IOException failure) {
            throw new CommandFailure(CommandFailure.ERROR, String.valueOf(failure.getMessage()));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(CommandFailure.INTERRUPTED, "signal: interrupt");
        }
        if (status != 0) {
            throw new CommandFailure(status, "exit status " + status);
        }
    }
}
