// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.kvorum.support.trust.TrustedPaths;
import org.kvorum.text.PortableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory for the framework's state. Members that run at the same time from one distribution use different slots.
 * When a process exits for any reason, the operating system releases its lock, and the slot is free again. The state in
 * a slot was written by the same distribution, so it can be reused.
 */
final class CacheSlot implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CacheSlot.class);

    /** Writable even in a container with a read-only file system, but often mounted with {@code noexec}. */
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private static final int SLOTS = 64;
    private static final String COMPLETE = "complete";

    private final Path directory;
    private final FileChannel channel;

    /** A temporary directory that contains the slot, to be deleted with it. */
    private @Nullable Path temporary;

    private CacheSlot(Path directory, FileChannel channel) {
        this.directory = directory;
        this.channel = channel;
    }

    /**
     * Takes a free slot.
     *
     * @throws IOException if there is none, or if the directory is not writable
     */
    static CacheSlot acquire(Path cache) throws IOException {
        for (int i = 0; i < SLOTS; i++) {
            var directory =
                    Files.createDirectories(cache.resolve("framework-" + i), PortableFiles.privateDirectory(cache));
            var channel =
                    FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (PortableFiles.tryLock(channel)) {
                return new CacheSlot(directory, channel);
            }
            channel.close();
        }
        throw new IOException("all slots of " + cache + " are taken");
    }

    /**
     * Takes a slot in the cache. If that is not possible, takes one in a new temporary directory, which is deleted with
     * the slot.
     *
     * @param cache a directory that the start script has found to be private
     * @param fallback the directory to use if there is no safe temporary directory either: in a hardened container only
     *     the data directory is writable
     */
    static CacheSlot acquireOrCreate(Path cache, Path fallback, TrustedPaths trust) throws IOException {
        try {
            return acquire(cache);
        } catch (IOException e) {
            var temporary = Path.of(System.getProperty("java.io.tmpdir"));
            var slot = trust.whyUnsafeForNewFiles(temporary).isEmpty() ? acquireTemporary(temporary) : null;
            if (slot != null) {
                return slot;
            }
            // Create it first, so that no other user can do that after the check.
            var own = Objects.requireNonNull(fallback.toAbsolutePath().getParent());
            if (!Files.isDirectory(own)) {
                Files.createDirectories(own, PortableFiles.privateDirectory(own));
            }
            var unsafe = trust.forData().whyUnsafe(own);
            slot = unsafe.isEmpty() ? null : acquireOutsideOfData(temporary, fallback, unsafe.get(), trust);
            return slot == null ? acquireInData(fallback, trust) : slot;
        }
    }

    private static @Nullable CacheSlot acquireOutsideOfData(
            Path temporary, Path name, String reason, TrustedPaths trust) throws IOException {
        var slot = TrustedPaths.isVolume(temporary) ? acquireShared(temporary, name) : null;
        if (slot != null) {
            return slot;
        }
        slot = trust.whyUnsafeForNewFiles(SHARED_MEMORY).isEmpty() ? acquireShared(SHARED_MEMORY, name) : null;
        LOG.atWarn()
                .addKeyValue("reason", reason)
                .addKeyValue("hint", "mount a writable /tmp, or set KVORUM_CACHE_DIR")
                .log(
                        slot == null
                                ? "the cache is in the data directory, where other users can replace its code"
                                : "the cache is in /dev/shm, because other users can modify the data directory;"
                                        + " native libraries may fail to load from there");
        return slot;
    }

    /** These volumes outlast a container, so a restart after a kill must not leave a new directory in them. */
    private static @Nullable CacheSlot acquireShared(Path parent, Path name) throws IOException {
        var own = parent.resolve("kvorum-" + System.getProperty("user.name") + "-" + name.getFileName());
        try {
            Files.createDirectories(own, PortableFiles.privateDirectory(own));
        } catch (IOException readOnlyOrTaken) {
            return acquireTemporary(parent);
        }
        return TrustedPaths.isForeign(own) || Files.isSymbolicLink(own) ? acquireTemporary(parent) : acquire(own);
    }

    private static @Nullable CacheSlot acquireTemporary(Path parent) throws IOException {
        Path temporary;
        try {
            temporary = Files.createTempDirectory(parent, "kvorum");
        } catch (IOException readOnly) {
            return null;
        }
        var slot = acquire(temporary);
        slot.temporary = temporary;
        return slot;
    }

    /**
     * Volumes of containers are often open to a group or to everybody, so such a directory is not rejected. But nothing
     * that is already in it is used.
     */
    private static CacheSlot acquireInData(Path directory, TrustedPaths trust) throws IOException {
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)
                && trust.whyUnsafe(directory).isPresent()) {
            delete(directory);
        }
        return acquire(directory);
    }

    Path storage() {
        return directory.resolve("storage");
    }

    /** Returns an empty directory for temporary files. Deletes those of an earlier process. */
    Path emptyTempDirectory() throws IOException {
        var scratch = directory.resolve("tmp").toAbsolutePath();
        if (Files.exists(scratch)) {
            delete(scratch);
        }
        return Files.createDirectory(scratch);
    }

    /** Returns whether all bundles are installed in this slot, from the jars with this {@link Distribution#stamp}. */
    boolean complete(String stamp) throws IOException {
        var marker = directory.resolve(COMPLETE);
        return Files.exists(marker)
                && Arrays.equals(Files.readAllBytes(marker), stamp.getBytes(StandardCharsets.UTF_8));
    }

    /** Records that all bundles of a distribution are installed. */
    void markComplete(String stamp) throws IOException {
        Files.writeString(directory.resolve(COMPLETE), stamp);
    }

    /** Records that the slot no longer matches the distribution, so that the next start installs all bundles again. */
    void invalidate() {
        try {
            Files.deleteIfExists(directory.resolve(COMPLETE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
        if (temporary != null) {
            delete(temporary);
        }
    }

    private static void delete(Path root) throws IOException {
        try (var files = Files.walk(root)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
