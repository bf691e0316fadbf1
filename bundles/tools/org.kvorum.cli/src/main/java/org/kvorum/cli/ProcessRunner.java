// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.osgi.annotation.versioning.ConsumerType;

/** Runs external commands, for {@code watch} and {@code lock}. A shell inside a member runs none. */
@ConsumerType
@FunctionalInterface
public interface ProcessRunner {
    /**
     * Runs an executable with the standard output and error of this process, and waits until it has ended.
     *
     * @param words the executable and its arguments
     * @param variables added to the environment
     * @return its exit status
     * @throws IOException if it cannot be started
     */
    int run(List<String> words, Map<String, String> variables) throws IOException, InterruptedException;
}
