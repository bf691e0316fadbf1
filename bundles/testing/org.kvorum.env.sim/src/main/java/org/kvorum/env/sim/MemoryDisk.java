// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.sim;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.env.DiskLockedException;

/**
 * An in-memory disk with the worst behaviour that a real disk may have.
 *
 * <p>After {@link #crash}, each 512-byte sector that was written since the last sync of its file is randomly kept or
 * lost, and so is the file's size. Of the creations, renames and deletions since the last sync of their directory, a
 * random number of the first ones is kept. Files are sparse; space is counted in sectors. The page cache outlives a
 * process, also after {@linkplain #failSync a failed sync}.
 *
 * <p>Thread-safe.
 */
public final class MemoryDisk implements Disk {
    private static final DiskHook NO_HOOK = (step, path) -> {};

    private final Directory root = new Directory();
    /** The directory changes that are not durable yet, oldest first. */
    private final List<List<Link>> journal = new ArrayList<>();

    private final Set<Object> locked = new HashSet<>();

    /** The open files; only with the rules of Windows. */
    private final Set<OpenFile> handles = new HashSet<>();

    private boolean windows;
    private DiskHook hook = NO_HOOK;
    private @Nullable Consumer<ByteBuffer> misreading;
    private @Nullable Interruption interruption;
    private long sectorsMax = Long.MAX_VALUE;
    private long changesLeft = Long.MAX_VALUE;
    private int powerCycle;
    private boolean powerOff;
    private boolean killed;

    /** Creates an empty disk. */
    public MemoryDisk() {}

    private static final class Directory {
        final SortedMap<String, Object> children = new TreeMap<>();
        final Map<String, Object> durable = new HashMap<>();
    }

    private record Interruption(Predicate<Path> files, RandomGenerator random, Runnable done) {}

    /** A change of a directory entry; {@code null} removes it. */
    private record Link(
            Directory directory, String name, @Nullable Object node) {
        void apply(Map<String, Object> names) {
            if (node == null) {
                names.remove(name);
            } else {
                names.put(name, node);
            }
        }
    }

    /**
     * Applies the rules of Windows to the files that are opened from now on: a directory with an open file cannot be
     * renamed, and an open file is replaced in two steps.
     */
    public synchronized void useWindowsRules() {
        windows = true;
    }

    /** Sets the hook for all further steps. */
    public synchronized void setHook(DiskHook newHook) {
        hook = newHook;
    }

    /** Lets the next read return other bytes than the file has: the function changes them in place. */
    public synchronized void misreadOnce(Consumer<ByteBuffer> change) {
        misreading = change;
    }

    /** Removes the hook. */
    public synchronized void clearHook() {
        hook = NO_HOOK;
    }

    /** Limits the total size. A write that needs more writes what fits, then fails with an {@link IOException}. */
    public synchronized void setCapacity(long bytes) {
        sectorsMax = bytes / SectorFile.SECTOR_BYTES;
    }

    /** Returns the used space in bytes, in whole sectors. */
    public synchronized long usedBytes() {
        return sectors(root) * SectorFile.SECTOR_BYTES;
    }

    /**
     * Simulates a power failure after this number of changing steps: all later steps throw {@link PowerFailure} until
     * {@link #crash} is called.
     */
    public synchronized void cutPowerAfter(long changes) {
        changesLeft = changes;
    }

    /** Simulates a power failure immediately. Called from the hook, it prevents the step. */
    public synchronized void cutPower() {
        powerOff = true;
    }

    /**
     * Simulates {@code kill -9} immediately. Called from the hook, it prevents the step. All later steps throw
     * {@link PowerFailure} until {@link SimEnvironment#kill} is called. Unsynced data stays readable, and unsynced.
     */
    public synchronized void killProcess() {
        killed = true;
    }

    /**
     * Lets the next write of data to such a file end at a random sector boundary, and then {@linkplain #killProcess
     * kills the process}. Writes within one sector, and writes of zeros, do not count.
     *
     * @param done runs after the kill
     */
    public synchronized void killDuringWrite(Predicate<Path> files, RandomGenerator random, Runnable done) {
        interruption = new Interruption(files, random, done);
    }

    /** Cancels {@link #killDuringWrite}. */
    public synchronized void keepWritesWhole() {
        interruption = null;
    }

    /**
     * Does to a file what Linux does when a sync fails. Some or all of its unsynced data does not reach the disk, but
     * stays in the page cache, marked as clean. This process and later ones still read it, and later syncs succeed
     * without writing it, unless it is written again. It is gone after {@link #evictPageCache} or {@link #crash}.
     */
    public synchronized void failSync(Path file, RandomGenerator random) {
        if (find(file) instanceof SectorFile content) {
            content.failSync(random);
        }
    }

    /** Drops the clean pages, as a lack of memory or a remount does. This reveals what {@link #failSync} has lost. */
    public synchronized void evictPageCache() {
        var files = new TreeMap<Path, SectorFile>();
        collect(root, Path.of("/"), files);
        files.values().forEach(SectorFile::evict);
    }

    /** Returns the paths of all files, sorted. Not a step. */
    public synchronized List<Path> files() {
        var files = new TreeMap<Path, SectorFile>();
        collect(root, absolute(Path.of("/")), files);
        return List.copyOf(files.keySet());
    }

    private static void collect(Directory directory, Path path, Map<Path, SectorFile> files) {
        directory.children.forEach((name, child) -> {
            if (child instanceof Directory inner) {
                collect(inner, path.resolve(name), files);
            } else if (child instanceof SectorFile file) {
                files.put(path.resolve(name), file);
            }
        });
    }

    /** Returns a copy of the content of a file; {@code null} if there is no such file. Not a step. */
    public synchronized byte @Nullable [] contentOf(Path file) {
        if (!(find(file) instanceof SectorFile content)) {
            return null;
        }
        var bytes = ByteBuffer.allocate(Math.toIntExact(content.size()));
        content.read(bytes, 0);
        return bytes.array();
    }

    /**
     * Changes a file without the knowledge of the process, immediately and durably, as a bad disk or an operator does.
     * Creates the file and its directories if they are missing. Not a step.
     *
     * @param content the new content; {@code null} deletes the file
     */
    public synchronized void setContent(Path file, byte @Nullable [] content) {
        var directory = root;
        var path = absolute(file);
        for (int i = 0; i < path.getNameCount() - 1; i++) {
            var name = path.getName(i).toString();
            var inner = directory.children.get(name) instanceof Directory found ? found : new Directory();
            linkDurably(new Link(directory, name, inner));
            directory = inner;
        }
        SectorFile changed = null;
        if (content != null) {
            changed = find(file) instanceof SectorFile found ? found : new SectorFile();
            changed.resize(0);
            changed.write(ByteBuffer.wrap(content), 0, Long.MAX_VALUE);
            changed.sync();
        }
        linkDurably(new Link(directory, name(file), changed));
    }

    @SuppressWarnings("ReferenceEquality")
    private void linkDurably(Link link) {
        if (link.directory().children.get(link.name()) != link.node()) {
            change(List.of(link));
            syncNames(link.directory());
        }
    }

    /** Returns whether the power has failed, so that {@link #crash} must be called. */
    public synchronized boolean isPowerOff() {
        return powerOff;
    }

    /** Returns whether the process can take no more steps, because the power has failed or it was killed. */
    public synchronized boolean isHalted() {
        return powerOff || killed;
    }

    /**
     * Simulates a power failure and a restart: unsynced data is lost or torn, locks are released, and open files become
     * unusable.
     */
    public synchronized void crash(RandomGenerator random) {
        powerCycle++;
        powerOff = false;
        killed = false;
        changesLeft = Long.MAX_VALUE;
        locked.clear();
        handles.clear();
        int survivors = journal.isEmpty() ? 0 : random.nextInt(journal.size() + 1);
        for (var change : journal.subList(0, survivors)) {
            change.forEach(link -> link.apply(link.directory().durable));
        }
        journal.clear();
        settle(root, random, new IdentityHashMap<>());
    }

    /**
     * Simulates the end of the process that uses the disk: locks are released and files closed; all written data stays.
     */
    synchronized void forgetProcess() {
        killed = false;
        powerCycle++;
        locked.clear();
        handles.clear();
    }

    private static void settle(Directory directory, RandomGenerator random, Map<Object, Boolean> done) {
        directory.children.clear();
        directory.children.putAll(directory.durable);
        for (var child : directory.children.values()) {
            if (done.put(child, true) != null) {
                continue;
            }
            if (child instanceof Directory inner) {
                settle(inner, random, done);
            } else if (child instanceof SectorFile file) {
                file.crash(random);
            }
        }
    }

    @Override
    public synchronized boolean exists(Path path) throws IOException {
        step(DiskStep.LIST, path);
        return find(path) != null;
    }

    @Override
    public synchronized OptionalLong sizeBytes(Path file) throws IOException {
        step(DiskStep.LIST, file);
        return find(file) instanceof SectorFile content ? OptionalLong.of(content.size()) : OptionalLong.empty();
    }

    @Override
    public synchronized List<String> list(Path path) throws IOException {
        step(DiskStep.LIST, path);
        var node = find(path);
        if (node == null) {
            return List.of();
        }
        if (node instanceof Directory directory) {
            return List.copyOf(directory.children.keySet());
        }
        throw new NotDirectoryException(path.toString());
    }

    @Override
    public synchronized void createDirectories(Path path) throws IOException {
        step(DiskStep.CREATE_DIRECTORIES, path);
        var directory = root;
        for (var name : absolute(path)) {
            var child = directory.children.get(name.toString());
            if (child == null) {
                var created = new Directory();
                change(List.of(new Link(directory, name.toString(), created)));
                child = created;
            }
            if (!(child instanceof Directory next)) {
                throw new NotDirectoryException(path.toString());
            }
            directory = next;
        }
    }

    @Override
    public synchronized DiskFile openForReading(Path file) throws IOException {
        step(DiskStep.OPEN, file);
        if (find(file) instanceof SectorFile content) {
            return new OpenFile(content, file);
        }
        throw new NoSuchFileException(file.toString());
    }

    @Override
    public synchronized DiskFile openForWriting(Path file) throws IOException {
        step(DiskStep.OPEN, file);
        return new OpenFile(openOrCreate(file), file);
    }

    private SectorFile openOrCreate(Path file) throws IOException {
        if (find(file) instanceof SectorFile content) {
            return content;
        }
        var created = new SectorFile();
        change(List.of(new Link(parent(file), name(file), created)));
        return created;
    }

    @Override
    public synchronized void rename(Path from, Path to) throws IOException {
        step(DiskStep.RENAME, from);
        var node = find(from);
        if (node == null) {
            throw new NoSuchFileException(from.toString());
        }
        if (find(to) instanceof Directory directory && !directory.children.isEmpty()) {
            throw new DirectoryNotEmptyException(to.toString());
        }
        if (windows && node instanceof Directory && isOpen(node)) {
            throw new AccessDeniedException(from.toString());
        }
        if (windows && find(to) instanceof SectorFile replaced && isOpen(replaced)) {
            var aside = to.resolveSibling(name(to) + ".replaced");
            rename(to, aside);
            rename(from, to);
            delete(aside);
            return;
        }
        change(List.of(new Link(parent(from), name(from), null), new Link(parent(to), name(to), node)));
    }

    private boolean isOpen(Object node) {
        return node instanceof Directory directory
                ? directory.children.values().stream().anyMatch(this::isOpen)
                : locked.contains(node) || handles.stream().anyMatch(handle -> node.equals(handle.content));
    }

    @Override
    public synchronized void delete(Path path) throws IOException {
        step(DiskStep.DELETE, path);
        var node = find(path);
        if (node instanceof Directory directory && !directory.children.isEmpty()) {
            throw new DirectoryNotEmptyException(path.toString());
        }
        if (node != null) {
            change(List.of(new Link(parent(path), name(path), null)));
        }
    }

    /** This disk has no links. */
    @Override
    public boolean isOnlyName(Path file) {
        return true;
    }

    @Override
    public boolean isSymbolicLink(Path path) {
        return false;
    }

    /** Unknown until {@link #setCapacity} is called. */
    @Override
    public synchronized OptionalLong freeBytes(Path directory) {
        return sectorsMax == Long.MAX_VALUE
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, sectorsMax * SectorFile.SECTOR_BYTES - usedBytes()));
    }

    @Override
    public synchronized void syncDirectory(Path path) throws IOException {
        step(DiskStep.SYNC_DIRECTORY, path);
        if (!(find(path) instanceof Directory directory)) {
            throw new NoSuchFileException(path.toString());
        }
        syncNames(directory);
    }

    private void syncNames(Directory directory) {
        journal.removeIf(change -> {
            boolean here = change.stream().anyMatch(link -> link.directory() == directory);
            if (here) {
                change.forEach(link -> link.apply(link.directory().durable));
            }
            return here;
        });
    }

    @Override
    public synchronized AutoCloseable lock(Path file) throws IOException {
        step(DiskStep.LOCK, file);
        var content = openOrCreate(file);
        if (!locked.add(content)) {
            throw new DiskLockedException(file);
        }
        int cycle = powerCycle;
        return () -> unlock(content, cycle);
    }

    private synchronized void unlock(SectorFile content, int cycle) {
        if (cycle == powerCycle) {
            locked.remove(content);
        }
    }

    private void change(List<Link> links) {
        links.forEach(link -> link.apply(link.directory().children));
        journal.add(links);
    }

    private void step(DiskStep step, Path path) throws IOException {
        if (!isHalted() && step.isChanging() && changesLeft-- <= 0) {
            powerOff = true;
        }
        if (!isHalted()) {
            hook.before(step, path);
        }
        if (isHalted()) {
            throw new PowerFailure();
        }
    }

    private @Nullable Object find(Path path) {
        Object node = root;
        for (var name : absolute(path)) {
            node = node instanceof Directory directory ? directory.children.get(name.toString()) : null;
        }
        return node;
    }

    private Directory parent(Path path) throws IOException {
        var parent = absolute(path).getParent();
        if (parent != null && find(parent) instanceof Directory directory) {
            return directory;
        }
        throw new NoSuchFileException(String.valueOf(parent));
    }

    private static String name(Path path) {
        return String.valueOf(path.getFileName());
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }

    private static long sectors(Directory directory) {
        long sum = 0;
        for (var child : directory.children.values()) {
            if (child instanceof Directory inner) {
                sum += sectors(inner);
            } else if (child instanceof SectorFile file) {
                sum += file.allocated();
            }
        }
        return sum;
    }

    private long sectorsLeft() {
        return sectorsMax == Long.MAX_VALUE ? Long.MAX_VALUE : Math.max(0, sectorsMax - sectors(root));
    }

    private final class OpenFile implements DiskFile {
        private final SectorFile content;
        private final Path path;
        private final int cycle = powerCycle;

        OpenFile(SectorFile content, Path path) {
            this.content = content;
            this.path = path;
            if (windows) {
                handles.add(this);
            }
        }

        private void begin(DiskStep step) throws IOException {
            if (cycle != powerCycle) {
                throw new PowerFailure();
            }
            step(step, path);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            synchronized (MemoryDisk.this) {
                begin(DiskStep.READ);
                int count = content.read(target, position);
                if (misreading != null && 0 < count) {
                    misreading.accept(target.slice(target.position() - count, count));
                }
                misreading = null;
                return count;
            }
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            synchronized (MemoryDisk.this) {
                begin(DiskStep.WRITE);
                interruptIfDue(source, position);
                content.write(source, position, sectorsLeft());
                if (source.hasRemaining()) {
                    throw new IOException("No space left on device");
                }
            }
        }

        private void interruptIfDue(ByteBuffer source, long position) {
            var due = interruption;
            long first = position / SectorFile.SECTOR_BYTES;
            long last = (position + source.remaining() - 1) / SectorFile.SECTOR_BYTES;
            if (due == null
                    || last <= first
                    || !due.files().test(path)
                    || source.equals(ByteBuffer.allocate(source.remaining()))) {
                return;
            }
            long end = due.random().nextLong(first + 1, last + 1) * SectorFile.SECTOR_BYTES;
            content.write(source.slice(source.position(), (int) (end - position)), position, sectorsLeft());
            interruption = null;
            killed = true;
            due.done().run();
            throw new PowerFailure();
        }

        @Override
        public void truncate(long size) throws IOException {
            synchronized (MemoryDisk.this) {
                begin(DiskStep.TRUNCATE);
                if (size < content.size()) {
                    content.resize(size);
                }
            }
        }

        @Override
        public long size() {
            synchronized (MemoryDisk.this) {
                return content.size();
            }
        }

        @Override
        public void sync() throws IOException {
            synchronized (MemoryDisk.this) {
                begin(DiskStep.SYNC);
                content.sync();
            }
        }

        @Override
        public void close() {
            synchronized (MemoryDisk.this) {
                handles.remove(this);
            }
        }
    }
}
