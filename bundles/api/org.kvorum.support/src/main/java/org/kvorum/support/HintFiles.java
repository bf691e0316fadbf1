// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support;

import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.kvorum.api.env.Disk;
import org.kvorum.api.storage.Hints;
import org.kvorum.bytes.Bytes;

/** Stores each hint as a {@link BlockFile} named {@code *.hint}. Thread-safe; the methods block. */
public final class HintFiles implements Hints {

    private static final String SUFFIX = ".hint";
    private static final String IN_MAKING = SUFFIX + ".tmp";

    /** The format of all hints. Files of another format look corrupt. */
    private static final long FORMAT = 1;

    private final Disk disk;
    private final Path directory;
    private final long intervalBytes;
    private final boolean unread;

    /** Shared with the {@link #unread} copy. Its monitor guards the names in the directory. */
    private final AtomicBoolean discarded;

    private HintFiles(Disk disk, Path directory, long intervalBytes, boolean unread, AtomicBoolean discarded) {
        this.disk = disk;
        this.directory = directory;
        this.intervalBytes = intervalBytes;
        this.unread = unread;
        this.discarded = discarded;
    }

    /** Returns the hints of a member, with 64 MiB of writes between them. */
    public static Hints in(Disk disk, Path directory) {
        return in(disk, directory, 64 << 20);
    }

    /**
     * Returns the hints in a directory, which may have other files.
     *
     * @param intervalBytes positive; see {@link #isDue}
     */
    public static Hints in(Disk disk, Path directory, long intervalBytes) {
        return new HintFiles(disk, directory, intervalBytes, false, new AtomicBoolean());
    }

    @Override
    public Hints unread() {
        return new HintFiles(disk, directory, intervalBytes, true, discarded);
    }

    @Override
    public boolean isDue(long unhintedBytes) {
        return intervalBytes <= unhintedBytes && !discarded.get();
    }

    @Override
    public OptionalInt read(String name, Consumer<Bytes> receiver) throws IOException {
        var path = directory.resolve(name + SUFFIX);
        if (unread || !disk.exists(path)) {
            return OptionalInt.empty();
        }
        try (var file = disk.openForReading(path)) {
            var blocks = new BlockFile.Reader(FORMAT);
            for (var block = blocks.next(file); block != null; block = blocks.next(file)) {
                if (block.isEmpty()) {
                    return OptionalInt.of(blocks.checksum());
                }
                receiver.accept(block);
            }
        }
        throw new IOException(path + " is corrupt or incomplete");
    }

    @Override
    public Draft create(String name) throws IOException {
        var path = directory.resolve(name + IN_MAKING);
        disk.delete(path);
        var file = disk.openForWriting(path);
        var blocks = new BlockFile.Writer(file, FORMAT);
        return new Draft() {
            @Override
            public void add(Bytes block) throws IOException {
                blocks.add(block);
            }

            @Override
            public int finish() throws IOException {
                int checksum = blocks.finish();
                synchronized (discarded) {
                    if (!discarded.get()) {
                        disk.rename(path, directory.resolve(name + SUFFIX));
                    }
                }
                disk.syncDirectory(directory);
                return checksum;
            }

            @Override
            public void close() throws IOException {
                file.close();
                disk.delete(path);
            }
        };
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(directory.resolve(name + SUFFIX));
    }

    @Override
    public void discard() throws IOException {
        synchronized (discarded) {
            if (discarded.compareAndSet(false, true)) {
                for (var name : disk.list(directory)) {
                    if (name.endsWith(SUFFIX)) {
                        disk.delete(directory.resolve(name));
                    }
                }
            }
        }
    }
}
