// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.kvorum.text.RotatingFile;

/**
 * The output of an audit log: a file with its predecessors {@code FILE.1}, {@code FILE.2} and so on, the standard
 * output, or the journal of systemd. Not thread-safe.
 */
final class AuditFile implements AutoCloseable {
    private static final String STANDARD_OUTPUT = "stdout";
    private static final String JOURNAL = "journal";

    private final boolean standardOutput;
    private final OutputStream out;

    AuditFile(String name, AuditPolicy policy) throws IOException {
        this.standardOutput = name.equals(STANDARD_OUTPUT);
        this.out = switch (name) {
            case STANDARD_OUTPUT -> new FileOutputStream(FileDescriptor.out);
            case JOURNAL -> journal();
            // The lines contain the names of keys and users.
            default ->
                new RotatingFile(
                        Path.of(name), (long) policy.fileMegabytes() << 20, true, full -> shift(full, policy.files()));
        };
    }

    /** The command {@code systemd-cat} copies its input to the journal, and exits when this process does. */
    private static OutputStream journal() throws IOException {
        return new ProcessBuilder("systemd-cat", "--identifier=kvorum-audit")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .getOutputStream();
    }

    void write(String line) throws IOException {
        out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        out.flush();
    }

    private static void shift(Path path, int filesMax) throws IOException {
        for (int i = filesMax - 1; i > 0; i--) {
            var older = i == 1 ? path : path.resolveSibling(path.getFileName() + "." + (i - 1));
            if (Files.exists(older)) {
                Files.move(
                        older, path.resolveSibling(path.getFileName() + "." + i), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        if (filesMax <= 1) {
            Files.deleteIfExists(path);
        }
    }

    @Override
    public void close() throws IOException {
        if (!standardOutput) {
            out.close();
        }
    }
}
