// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * The standard error of a command. Warnings go to the shell immediately, the text of a failure is kept for the
 * exception, and log lines in JSON are dropped, since they repeat what the other lines say.
 */
final class ErrorStream extends OutputStream {
    private static final String FAILURE = "Error: ";

    private final OutputStream shell;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final StringBuilder failure = new StringBuilder();

    ErrorStream(OutputStream shell) {
        this.shell = shell;
    }

    @Override
    public synchronized void write(int said) throws IOException {
        line.write(said);
        if (said == '\n') {
            var text = line.toString(StandardCharsets.UTF_8);
            line.reset();
            take(text);
        }
    }

    private void take(String text) throws IOException {
        if (text.startsWith("{")) {
            return;
        }
        if (!failure.isEmpty()) {
            failure.append(text);
        } else if (text.startsWith(FAILURE)) {
            failure.append(text.substring(FAILURE.length()));
        } else {
            shell.write(text.getBytes(StandardCharsets.UTF_8));
            shell.flush();
        }
    }

    /** Returns the text of the failure; empty if there was none. */
    synchronized String failure() {
        return failure.toString().strip();
    }
}
