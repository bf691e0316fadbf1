// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.common;

import java.io.IOException;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Values;
import org.kvorum.cli.command.CommandHandler;
import org.slf4j.LoggerFactory;

/** Runs a proxy until the process is stopped. */
@FunctionalInterface
public interface ProxyHandler {
    /**
     * Runs the proxy.
     *
     * @throws CommandFailure if a flag is not valid
     */
    void run(Values flags) throws IOException, InterruptedException;

    /** Returns a handler that logs every other failure, and then returns the exit code 1. */
    static CommandHandler of(ProxyHandler proxy) {
        return call -> {
            // as in etcd, arguments are ignored
            try {
                proxy.run(call.values());
                return 0;
            } catch (CommandFailure invalidFlag) {
                throw invalidFlag;
            } catch (IOException | InterruptedException | RuntimeException e) {
                LoggerFactory.getLogger(ProxyHandler.class)
                        .atError()
                        .addKeyValue("error", e.getMessage())
                        .log("failed to start");
                return CommandFailure.ERROR;
            }
        };
    }
}
