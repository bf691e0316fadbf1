// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.io.IOException;
import java.io.OutputStream;

/** A destination of the log output. Not thread-safe. */
@FunctionalInterface
interface LogOutput {
    /** Writes a line, including its end. */
    void write(LogLevel level, byte[] line) throws IOException;

    /** Returns the output to a stream. */
    static LogOutput of(OutputStream stream) {
        return (level, line) -> {
            stream.write(line);
            stream.flush();
        };
    }

    /**
     * Returns the output to a stream that systemd reads for its journal. A number before each line gives the priority.
     */
    static LogOutput journal(OutputStream stream) {
        return (level, line) -> {
            var prefixed = new byte[line.length + 3];
            prefixed[0] = '<';
            prefixed[1] = (byte) priority(level);
            prefixed[2] = '>';
            System.arraycopy(line, 0, prefixed, 3, line.length);
            // a single write, because the journal reads it as one line
            stream.write(prefixed);
            stream.flush();
        };
    }

    private static char priority(LogLevel level) {
        return switch (level) {
            case DEBUG -> '7';
            case INFO -> '6';
            case WARN -> '4';
            case ERROR -> '3';
            default -> '2';
        };
    }
}
