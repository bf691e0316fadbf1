// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.storage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import org.kvorum.text.ErrorText;
import org.kvorum.text.PortableFiles;

/** Marks a directory as the store of one engine, so that no other engine opens and corrupts it. */
public final class StoreDirectory {
    /** The file that names the engine and the version of its format. */
    public static final String MARKER = "kvorum-engine";

    private static final String MARKER_IN_MAKING = MARKER + ".tmp";
    private static final int PIECE_BYTES = 256 << 10;

    private StoreDirectory() {}

    /**
     * Claims the directory for the engine. A missing or empty directory is created and marked; otherwise the mark must
     * match. Blocks.
     *
     * <p>This does not lock the directory: a second call for the same engine succeeds. The engine needs a lock of its
     * own; see {@link StorageEngine#open}.
     *
     * @param format the version of the engine's file format
     * @throws StorageException if the directory contains something else; it is left unchanged
     */
    public static void claim(Path directory, String engine, int format) {
        var mark = engine + " " + format + "\n";
        try {
            Files.createDirectories(directory);
            var marker = directory.resolve(MARKER);
            if (Files.notExists(marker)) {
                checkEmpty(directory);
                write(directory, marker, mark);
            }
            var found = Files.readString(marker);
            if (!found.equals(mark)) {
                throw new StorageException(directory + " contains a store with engine and format '" + found.strip()
                        + "', not '" + mark.strip() + "': use the engine that wrote it, or another directory");
            }
        } catch (FileAlreadyExistsException e) {
            throw new StorageException(directory + " is not a directory", e);
        } catch (IOException e) {
            throw new StorageException("cannot read the directory " + directory + ": " + ErrorText.of(e), e);
        }
    }

    /**
     * Writes the last file of an append-only log again, with the same bytes, and syncs it. Call it before the log is
     * read. Blocks.
     *
     * <p>If an fsync has failed in an earlier process, Linux keeps the data in the page cache, marked as clean. Reads
     * return it, but no later fsync writes it. Without this call, the log would continue after a gap.
     *
     * @param suffix the end of the names of the log's files; the last one has the greatest name. Nothing happens if
     *     there is none, or if it is read-only
     * @throws StorageException if the file cannot be read or written
     */
    public static void rewriteLastFile(Path directory, String suffix) {
        try (var files = Files.list(directory)) {
            var last = files.filter(file -> file.toString().endsWith(suffix))
                    .max(Comparator.naturalOrder())
                    .filter(Files::isWritable);
            if (last.isPresent()) {
                rewrite(last.get());
            }
        } catch (IOException | UncheckedIOException e) {
            throw new StorageException(
                    "cannot write to the store in " + directory + " (" + ErrorText.of(e)
                            + "): check that its disk works and has free space",
                    e);
        }
    }

    /** Makes the names of new files in the directory durable, on systems that can. Blocks. */
    public static void sync(Path directory) throws IOException {
        PortableFiles.syncDirectory(directory);
    }

    private static void rewrite(Path path) throws IOException {
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            var piece = new byte[PIECE_BYTES];
            var again = new byte[PIECE_BYTES];
            long size = file.length();
            for (long at = 0; at < size; at += PIECE_BYTES) {
                int length = (int) Math.min(PIECE_BYTES, size - at);
                file.seek(at);
                file.readFully(piece, 0, length);
                file.seek(at);
                file.readFully(again, 0, length);
                // A wrong read must not replace durable data.
                if (!Arrays.equals(piece, again)) {
                    throw new IOException("two reads of " + path + " have returned different content");
                }
                file.seek(at);
                file.write(piece, 0, length);
            }
            file.getFD().sync();
        }
    }

    private static void checkEmpty(Path directory) throws IOException {
        try (var files = Files.newDirectoryStream(directory)) {
            for (var file : files) {
                if (!file.getFileName().toString().equals(MARKER_IN_MAKING)) {
                    throw new StorageException(directory + " contains " + file.getFileName() + " but no " + MARKER
                            + ": it is not a storage engine's directory, or it is corrupt");
                }
            }
        }
    }

    private static void write(Path directory, Path marker, String mark) throws IOException {
        var making = directory.resolve(MARKER_IN_MAKING);
        Files.deleteIfExists(making);
        Files.writeString(making, mark, StandardOpenOption.CREATE_NEW);
        try (var file = FileChannel.open(making, StandardOpenOption.WRITE)) {
            file.force(true);
        }
        PortableFiles.rename(making, marker);
        PortableFiles.syncDirectory(directory);
    }
}
