// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kvorum.text.FileFailure;

/** Checks the log files at startup, while the operator may still read the terminal. */
final class LogFiles {
    private static final Set<String> STREAMS = Set.of("", "default", "stderr", "stdout", "systemd/journal");

    private LogFiles() {}

    /** Returns the reason why a log output cannot be written; empty if all can. */
    static Optional<String> unwritable(List<String> outputs) {
        for (var output : outputs) {
            if (!STREAMS.contains(output)) {
                try (var file =
                        FileChannel.open(Path.of(output), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
                    file.size();
                } catch (IOException | InvalidPathException e) {
                    return Optional.of("open " + output + ": " + FileFailure.reason(e));
                }
            }
        }
        return Optional.empty();
    }
}
