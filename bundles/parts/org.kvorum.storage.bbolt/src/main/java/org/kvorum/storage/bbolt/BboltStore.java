// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.snapshot.SnapshotException;
import org.kvorum.api.storage.BucketSize;
import org.kvorum.api.storage.DatabaseSize;
import org.kvorum.api.storage.DatabaseStore;
import org.kvorum.api.storage.Hints;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.ScrubResult;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.storage.bbolt.TreeUpdate.Moved;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open database. A batch is a transaction of bbolt: new pages are written into free space and synced. Then the older
 * one of the two meta pages is replaced by one that refers to them, and synced too.
 */
final class BboltStore implements DatabaseStore {
    private static final Logger LOG = LoggerFactory.getLogger(BboltStore.class);

    /** The operating system caches the file as well, so a part of the allowed memory is enough. */
    private static final int CACHE_DIVISOR = 4;

    /** The number of pages that one step of reclaiming moves: a tenth of a second on a slow disk. */
    private static final int PIECE_PAGES = 2048;

    /** Reclaiming stops when at most one of this many pages is free. */
    private static final int FREE_DIVISOR = 20;

    /** Reclaiming copies all data if more than one of this many pages stays free otherwise. */
    private static final int GAPS_DIVISOR = 5;

    /** The number of steps without progress, because of open views or large values, after which reclaiming stops. */
    private static final int VAIN_PIECES_MAX = 4;

    /** A start reads at most one of this many pages, unless that is less than the interval of the hints. */
    private static final int UNHINTED_DIVISOR = 32;

    private final DiskFile file;
    private final Path path;
    private final AutoCloseable lock;
    private final boolean fsync;
    private final Hints hints;
    private final boolean foundSealed;
    private final PageSpace space;
    private final OpenViews views;
    private final PageWriter writer;

    /** The newest state; used by the writer only. */
    private PageFile state;

    /** The number of pages of the file. Only reclaiming lowers it. */
    private long end;

    /** The number of pages that the newest state uses, for other threads. */
    private volatile long usedPages;

    private boolean failed;

    /** Known until the bucket changes. */
    private @Nullable BucketSize keysSize;

    /** The seal begins with the first batch, in which the backend takes note that other software has written. */
    private boolean sealing;

    /** Whether this run of reclaiming has copied the data to the end of the file. */
    private boolean copied;

    /** The pages that are still to be copied to the end of the file. */
    private Moved uncopied = Moved.NONE;

    private int vainPieces;

    /** The lowest number of pages that the file has had since reclaiming started. */
    private int lowestEnd = Integer.MAX_VALUE;

    private BboltStore(
            DiskFile file,
            Path path,
            AutoCloseable lock,
            StoreOptions options,
            Hints hints,
            PageCache cache,
            PageFile state,
            CheckedFile checked) {
        this.file = file;
        this.path = path;
        this.lock = lock;
        this.fsync = options.fsync();
        this.hints = hints;
        this.foundSealed = state.meta().seal() != Meta.NO_SEAL;
        this.sealing = foundSealed;
        this.space = new PageSpace(checked.used(), checked.sums(), checked.pagesRead());
        this.keysSize = checked.keys();
        this.state = state;
        this.end = state.meta().end();
        this.usedPages = space.usedPages();
        this.views = new OpenViews(state);
        this.writer = new PageWriter(file, state.meta().pageSize(), space, cache);
    }

    /**
     * Opens the database without changing its content. Walks all its trees: the free pages are those that no tree uses.
     * A list of free pages has no checksum, so it is neither read nor written.
     *
     * @param earlier replaces the walk if it is of the same state. Each page is still compared with it when it is read
     */
    static BboltStore open(
            DiskFile file,
            Path path,
            AutoCloseable lock,
            @Nullable CheckedFile earlier,
            StoreOptions options,
            Hints hints)
            throws IOException {
        long cached = options.cacheBytesMax() / CACHE_DIVISOR / Layout.PAGE_BYTES;
        var cache = new PageCache((int) Math.min(1 << 24, cached));
        var state = PageFile.open(file, path);
        var checked = earlier != null && earlier.meta().equals(state.meta()) ? earlier : check(state, hints);
        if (options.fsync()) {
            state.makeDurable();
        }
        if (state.meta().seal() == Meta.NO_SEAL) {
            LOG.atInfo()
                    .addKeyValue("path", path)
                    .log("the database was last written by etcd or one of its tools, so it has no checksums;"
                            + " computing them from its current content");
        }
        return new BboltStore(
                file, path, lock, options, hints, cache, state.verifiedBy(checked.sums(), cache), checked);
    }

    /** Uses the hint, if there is one that the seal validates. */
    private static CheckedFile check(PageFile state, Hints hints) throws IOException {
        try {
            var hint = PageHint.read(hints, state.meta());
            if (hint != null) {
                return TreeReader.hinted(state, hint).read();
            }
        } catch (IOException e) {
            LOG.atInfo()
                    .addKeyValue("reason", e.getMessage())
                    .log("the page hint file does not match the database; reading all pages");
        }
        return new TreeReader(state, null).read();
    }

    @Override
    public Optional<BucketSize> keysSize() {
        return Optional.ofNullable(keysSize);
    }

    @Override
    public boolean isComplete() {
        return foundSealed;
    }

    @Override
    public void write(WriteBatch batch) {
        var changes = TreeChanges.byBucket(batch);
        if (keysSize != null && changes.containsKey(Bytes.utf8(Bucket.KEY.name()))) {
            keysSize = null;
        }
        if (!changes.isEmpty()) {
            commit(changes, Moved.NONE);
        }
    }

    private void saveHintIfDue() {
        long unhinted = space.unhintedPages();
        if (sealing
                && end / UNHINTED_DIVISOR <= unhinted
                && hints.isDue(unhinted * state.meta().pageSize())) {
            PageHint.write(hints, space);
            space.hinted();
        }
    }

    /** Each page goes to the file when it is full. */
    @Override
    public int memoryBytesPerWrite() {
        return 0;
    }

    @Override
    public StoreView view() {
        return new BboltView(acquire(), views, usedPages);
    }

    private PageFile acquire() {
        var acquired = views.acquire();
        if (acquired == null) {
            throw new StorageException("the database " + path + " is closed");
        }
        return acquired;
    }

    @Override
    public ScrubResult scrub(Bucket bucket, Bytes from, long bytesMax) {
        try (var view = new BboltView(acquire().uncached(), views, 0)) {
            state.checkMeta();
            return ScrubResult.byReading(view, bucket, from, bytesMax);
        } catch (IOException e) {
            throw failure("read", e);
        }
    }

    @Override
    public long diskBytes() {
        try {
            return file.size();
        } catch (IOException e) {
            throw failure("read", e);
        }
    }

    @Override
    public Optional<DatabaseSize> databaseSize() {
        long pageSize = state.meta().pageSize();
        return Optional.of(new DatabaseSize(end * pageSize, usedPages * pageSize));
    }

    /**
     * Moves the last pages of the file into free space, and truncates the file when no view needs them any more. If the
     * gaps are too small for the large values at the end, it first joins them by copying all data behind the end, also
     * in steps.
     */
    @Override
    public boolean reclaim() {
        space.free(views.oldest());
        if (!uncopied.isEmpty()) {
            long to = Math.min(uncopied.to(), space.afterUsed((int) uncopied.from(), PIECE_PAGES));
            space.allocateOnlyFrom((int) uncopied.to());
            move(new Moved(uncopied.from(), to));
            uncopied = new Moved(to, uncopied.to());
            return true;
        }
        if (space.end() - space.usedPages() > space.end() / FREE_DIVISOR) {
            move(new Moved(Math.max(Layout.FIRST_PAGE, space.tail(PIECE_PAGES)), Long.MAX_VALUE));
        }
        truncate();
        // The lowest end counts, and not the previous one: otherwise, a file that grows and shrinks in turn would never
        // be finished.
        vainPieces = space.end() < lowestEnd ? 0 : vainPieces + 1;
        lowestEnd = Math.min(lowestEnd, space.end());
        boolean done = space.end() - space.usedPages() <= space.end() / FREE_DIVISOR;
        if (!done && vainPieces < VAIN_PIECES_MAX) {
            return true;
        }
        vainPieces = 0;
        lowestEnd = Integer.MAX_VALUE;
        copied = !done && !copied && space.freePages() > space.end() / GAPS_DIVISOR;
        if (copied) {
            uncopied = new Moved(space.firstFree(), space.end());
        }
        return copied;
    }

    private void move(Moved moved) {
        var buckets = new TreeMap<Bytes, TreeChanges>();
        try {
            new PageTreeCursor(state, state.read(state.root()), Bytes.EMPTY, Bytes.EMPTY)
                    .forEachRemaining(name -> buckets.put(name, new TreeChanges()));
        } catch (IOException e) {
            throw failure("read", e);
        }
        commit(buckets, moved);
    }

    /** Removes the free pages at the end, first from both meta pages, then from the file. */
    private void truncate() {
        for (int meta = 0; meta < Layout.FIRST_PAGE; meta++) {
            end = 0;
            commit(new TreeMap<>(), Moved.NONE);
        }
        try {
            file.truncate(end * state.meta().pageSize());
        } catch (IOException e) {
            throw failure("truncate", e);
        }
    }

    @Override
    public void close() {
        views.publish(null);
        try {
            file.close();
        } catch (IOException e) {
            throw failure("close", e);
        } finally {
            unlock(lock, path);
        }
    }

    static void unlock(AutoCloseable lock, Path path) {
        try {
            lock.close();
        } catch (Exception e) {
            throw new StorageException("cannot unlock the database " + path + ": " + e.getMessage(), e);
        }
    }

    /**
     * Writes the next state.
     *
     * @param changes the changes by the name of their bucket
     */
    private void commit(SortedMap<Bytes, TreeChanges> changes, Moved moved) {
        if (failed) {
            throw new StorageException(
                    "the database " + path + " rejects writes, because an earlier write failed: restart the member");
        }
        failed = true;
        try {
            if (state.meta().freelist() != Meta.NO_FREELIST) {
                // This transaction may overwrite the list that other software has written.
                finish(state.root());
            }
            space.free(views.oldest());
            long root = changes.isEmpty() ? state.root() : update(changes, moved);
            writer.flush();
            sync();
            sealing |= moved.isEmpty() && !changes.isEmpty();
            finish(root);
            failed = false;
            saveHintIfDue();
        } catch (IOException | UncheckedIOException e) {
            throw failure("write to", e);
        }
    }

    /** Writes the changed trees, and returns the root of the next state. */
    private long update(SortedMap<Bytes, TreeChanges> changes, Moved moved) throws IOException {
        var values = new TreeChanges();
        for (var change : changes.entrySet()) {
            values.add(
                    change.getKey(),
                    TreeUpdate.bucket(state, change.getKey(), change.getValue(), writer, space::remove, moved));
        }
        var builder = new TreeBuilder(writer);
        new TreeUpdate(state, space::remove, builder, values, Layout.BUCKET, moved).apply(state.root());
        return builder.finish();
    }

    /** Makes the written pages the newest state. */
    private void finish(long root) throws IOException {
        long transaction = state.meta().transaction() + 1;
        end = Math.max(end, space.end());
        var meta = new Meta(state.meta().pageSize(), root, end, transaction, sealing ? space.seal() : Meta.NO_SEAL);
        write(meta);
        space.committed(transaction);
        state = state.after(meta);
        usedPages = space.usedPages();
        views.publish(state);
    }

    /** Replaces the older meta page. */
    private void write(Meta meta) throws IOException {
        long page = meta.transaction() % 2;
        file.write(ByteBuffer.wrap(meta.encode(page)), page * meta.pageSize());
        sync();
    }

    private void sync() throws IOException {
        if (fsync) {
            file.sync();
        }
    }

    private StorageException failure(String what, Exception cause) {
        if (cause instanceof SnapshotException) {
            return new CorruptStoreException(String.valueOf(cause.getMessage()), cause);
        }
        return new StorageException(
                "cannot " + what + " the database " + path + " (" + cause.getMessage()
                        + "): check that its disk works and has free space, then restart the member",
                cause);
    }
}
