// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.admission;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * The output of an audit log: a file with its predecessors {@code FILE.1}, {@code FILE.2} and so on, the standard
 * output, or the journal of systemd. One thread at a time.
 */
final class AuditFile implements AutoCloseable {
    private static final String STANDARD_OUTPUT = "stdout";
    private static final String JOURNAL = "journal";

    private final Path path;
    private final long bytesMax;
    private final int filesMax;
    private final boolean rotates;
    private OutputStream out;
    private long size;

    AuditFile(String name, AuditPolicy policy) throws IOException {
        this.path = Path.of(name);
        this.bytesMax = (long) policy.fileMegabytes() << 20;
        this.filesMax = policy.files();
        this.rotates = !name.equals(STANDARD_OUTPUT) && !name.equals(JOURNAL);
        this.out = switch (name) {
            case STANDARD_OUTPUT -> new FileOutputStream(FileDescriptor.out);
            case JOURNAL -> journal();
            default -> append();
        };
    }

    /** The program {@code systemd-cat} copies its input to the journal, and ends when this process does. */
    private static OutputStream journal() throws IOException {
        return new ProcessBuilder("systemd-cat", "--identifier=kvorum-audit")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .getOutputStream();
    }

    private OutputStream append() throws IOException {
        // The lines contain the names of keys and users. An existing file keeps the mode that its operator has chosen.
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)
                && path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.createFile(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        var opened = Files.newOutputStream(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        size = Files.size(path);
        return opened;
    }

    void write(String line) throws IOException {
        var bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
        if (rotates && size > 0 && size + bytes.length > bytesMax) {
            rotate();
        }
        out.write(bytes);
        out.flush();
        size += bytes.length;
    }

    private void rotate() throws IOException {
        out.close();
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
        out = append();
    }

    @Override
    public void close() throws IOException {
        if (!path.toString().equals(STANDARD_OUTPUT)) {
            out.close();
        }
    }
}
