// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.text.TextFiles;

/** Reads and writes short strings. All methods block. */
public final class SmallFiles {
    private static final int BYTES_MAX = 1 << 20;

    private SmallFiles() {}

    /** Returns the first MiB of a file, as UTF-8. */
    public static String read(Disk disk, Path path) throws IOException {
        return read(disk, path, BYTES_MAX);
    }

    /**
     * Returns at most this many bytes from the beginning of a file, as UTF-8. Such files have no checksum, so it reads
     * twice, and fails if the results differ.
     */
    public static String read(Disk disk, Path path, int bytesMax) throws IOException {
        return StandardCharsets.UTF_8.decode(bytes(disk, path, bytesMax)).toString();
    }

    /** Reads a file that a person has written, as {@link TextFiles#decode} does. */
    public static String readText(Disk disk, Path path) throws IOException {
        var buffer = bytes(disk, path, BYTES_MAX);
        var content = new byte[buffer.remaining()];
        buffer.get(content);
        return TextFiles.decode(path.toString(), content);
    }

    private static ByteBuffer bytes(Disk disk, Path path, int bytesMax) throws IOException {
        try (var file = disk.openForReading(path)) {
            var content = read(file, bytesMax);
            if (!content.equals(read(file, bytesMax))) {
                throw new FileSystemException(path.toString(), null, "two reads have returned different content");
            }
            return content;
        }
    }

    private static ByteBuffer read(DiskFile file, int bytesMax) throws IOException {
        var content = ByteBuffer.allocate((int) Math.min(file.size(), bytesMax));
        while (content.hasRemaining()) {
            if (file.read(content, content.position()) < 0) {
                break;
            }
        }
        return content.flip();
    }

    /** Replaces the content atomically. After a power failure, the file may have its old content. */
    public static void replace(Disk disk, Path path, String text) throws IOException {
        var next = path.resolveSibling(path.getFileName() + ".tmp");
        try (var file = disk.openForWriting(next)) {
            file.truncate(0);
            file.write(StandardCharsets.UTF_8.encode(text), 0);
            file.sync();
        }
        disk.rename(next, path);
    }
}
