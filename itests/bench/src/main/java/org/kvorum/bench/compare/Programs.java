// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Runs the Linux commands that cause faults. */
final class Programs {

    private Programs() {}

    /** Runs a shell script and returns its output; throws if one of its commands fails. */
    static String run(String script) throws IOException, InterruptedException {
        Process process = shell(script);
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.waitFor() != 0) {
            throw failure(script, output);
        }
        return output;
    }

    /** Starts a command, and returns when it has printed a line that contains {@code ready}. The caller ends it. */
    static Process start(String command, String ready) throws IOException {
        Process process = shell("exec " + command);
        BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
        List<String> lines = new ArrayList<>();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.contains(ready)) {
                return process;
            }
            lines.add(line);
        }
        throw failure(command, String.join("\n", lines));
    }

    private static Process shell(String script) throws IOException {
        return new ProcessBuilder("sh", "-ec", script).redirectErrorStream(true).start();
    }

    private static IOException failure(String script, String output) {
        return new IOException("`" + script + "` failed: " + output.replace('\n', ' '));
    }
}
