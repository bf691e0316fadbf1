// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.BlockFile;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.bytes.Bytes;

/**
 * The hint files ({@code *.hint}) of a member, which let startup skip reading all values. Hint files are optional, and
 * not trusted: the reader must verify that a hint matches the state of the store, and otherwise reads the store.
 * Thread-safe; the methods block.
 */
public final class Hints {
    /** Reads and writes no hints. */
    public static final Hints NONE = new Hints(null, true);

    private static final String SUFFIX = ".hint";
    private static final String IN_MAKING = SUFFIX + ".tmp";

    /** The format of all hints. Files of another format look corrupt. */
    private static final long FORMAT = 1;

    private final @Nullable Directory dir;
    private final boolean unread;

    private record Directory(Disk disk, Path path, long intervalBytes, AtomicBoolean discarded) {}

    private Hints(@Nullable Directory dir, boolean unread) {
        this.dir = dir;
        this.unread = unread;
    }

    /**
     * Returns the hints in a directory, which may have other files.
     *
     * @param intervalBytes positive; see {@link #isDue}
     */
    public static Hints in(Disk disk, Path directory, long intervalBytes) {
        return new Hints(new Directory(disk, directory, intervalBytes, new AtomicBoolean()), false);
    }

    /** Returns the same hints for a store that must be read in full: they are written, but never found. */
    public Hints unread() {
        return new Hints(dir, true);
    }

    /**
     * Returns whether a new hint is worth its cost. Does not block.
     *
     * @param unhintedBytes how much of the store startup would have to read now
     */
    public boolean isDue(long unhintedBytes) {
        return dir != null && dir.intervalBytes <= unhintedBytes && !dir.discarded.get();
    }

    /**
     * Passes the blocks of a hint to the receiver, each after its check.
     *
     * @return the checksum of the whole hint; empty if there is no such hint
     * @throws IOException if it is corrupt, or cannot be read
     */
    public OptionalInt read(String name, Consumer<Bytes> receiver) throws IOException {
        if (dir == null || unread || !dir.disk.exists(dir.path.resolve(name + SUFFIX))) {
            return OptionalInt.empty();
        }
        var path = dir.path.resolve(name + SUFFIX);
        try (var file = dir.disk.openForReading(path)) {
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

    /** Begins a hint, after {@link #isDue} was true. Only one unfinished hint of a name may be open. */
    public Draft create(String name) throws IOException {
        return new Draft(Objects.requireNonNull(dir), name);
    }

    /** Deletes a hint, if it exists. */
    public void delete(String name) throws IOException {
        if (dir != null) {
            dir.disk.delete(dir.path.resolve(name + SUFFIX));
        }
    }

    /** Deletes all hints, and keeps no new ones. So the next start reads and checks the whole store. */
    public void discard() throws IOException {
        if (dir == null) {
            return;
        }
        synchronized (dir) {
            if (dir.discarded.compareAndSet(false, true)) {
                for (var name : dir.disk.list(dir.path)) {
                    if (name.endsWith(SUFFIX)) {
                        dir.disk.delete(dir.path.resolve(name));
                    }
                }
            }
        }
    }

    /** A hint that is being written. Not thread-safe. */
    public static final class Draft implements Closeable {
        private final Directory dir;
        private final String name;
        private final Path path;
        private final DiskFile file;
        private final BlockFile.Writer blocks;

        private Draft(Directory dir, String name) throws IOException {
            this.dir = dir;
            this.name = name;
            this.path = dir.path.resolve(name + IN_MAKING);
            dir.disk.delete(path);
            this.file = dir.disk.openForWriting(path);
            this.blocks = new BlockFile.Writer(file, FORMAT);
        }

        /** Appends a block; nothing happens if it is empty. */
        public void add(Bytes block) throws IOException {
            blocks.add(block);
        }

        /** Replaces the hint of this name durably, and returns the checksum of the new one. */
        public int finish() throws IOException {
            int checksum = blocks.finish();
            synchronized (dir) {
                if (!dir.discarded.get()) {
                    dir.disk.rename(path, dir.path.resolve(name + SUFFIX));
                }
            }
            dir.disk.syncDirectory(dir.path);
            return checksum;
        }

        /** Closes the file, and deletes it if it is unfinished. */
        @Override
        public void close() throws IOException {
            file.close();
            dir.disk.delete(path);
        }
    }
}
