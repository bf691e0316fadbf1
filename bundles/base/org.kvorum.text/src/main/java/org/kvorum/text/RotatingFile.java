// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A log file that is rotated when it is full. The bytes of one write stay in one file, and are not buffered. Not
 * thread-safe.
 */
public final class RotatingFile extends OutputStream {
    private final Path path;
    private final long bytesMax;
    private final boolean ownerOnly;
    private final Backups backups;
    private OutputStream out;
    private long size;

    /** Names the old files, and decides how long they are kept. */
    @FunctionalInterface
    @ConsumerType
    public interface Backups {
        /** Renames or deletes the full file, which is closed. */
        void add(Path full) throws IOException;
    }

    /**
     * Opens a file to append to it.
     *
     * @param bytesMax the size at which the file is full
     * @param ownerOnly whether new files have mode 0600; an existing file keeps its mode
     */
    public RotatingFile(Path path, long bytesMax, boolean ownerOnly, Backups backups) throws IOException {
        this.path = path;
        this.bytesMax = bytesMax;
        this.ownerOnly = ownerOnly;
        this.backups = backups;
        this.out = open();
    }

    private OutputStream open() throws IOException {
        if (ownerOnly && !Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            Files.createFile(path, PortableFiles.privateFile(path));
        }
        var opened = Files.newOutputStream(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        size = Files.size(path);
        return opened;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value});
    }

    /** If the rotation fails, this throws and writes nothing; the next write tries again. */
    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (size > 0 && size + length > bytesMax) {
            out.close();
            try {
                backups.add(path);
            } finally {
                out = open();
            }
        }
        out.write(bytes, offset, length);
        size += length;
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
