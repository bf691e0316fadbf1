// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.mvstore;

import java.io.EOFException;
import java.util.HashMap;
import java.util.Map;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.RootReference;
import org.kvorum.api.storage.Bucket;
import org.kvorum.api.storage.DamagedStoreException;
import org.kvorum.api.storage.Scrubbed;
import org.kvorum.api.storage.StorageException;
import org.kvorum.api.storage.Store;
import org.kvorum.api.storage.StoreView;
import org.kvorum.api.storage.WriteBatch;
import org.kvorum.bytes.Bytes;

/** An open MVStore file, with one map for each bucket. */
final class MvStore implements Store {
    /** The minimum percentage of live data in the file after reclaiming. */
    private static final int FILL_PERCENT_MIN = 90;

    /** The number of bytes that one step of reclaiming rewrites: a tenth of a second on a slow disk. */
    private static final int PIECE_BYTES = 8 << 20;

    /** Chunks with less live data than this are compacted while batches are written. */
    private static final int FILL_PERCENT_AT_WORK = 50;

    /** The number of batches between two checks of the chunks. */
    private static final int BATCHES_PER_LOOK = 8;

    /** The number of steps without progress, because of open views, after which reclaiming stops. */
    private static final int VAIN_PIECES_MAX = 8;

    /** The limit for halving the size of the part that is moved from the end of the file. */
    private static final int TAIL_SHIFT_MAX = 5;

    private final MVStore store;
    private final MvFile file;

    /** Used by the writer only. */
    private final Map<Bucket, MVMap<Bytes, Bytes>> trees = new HashMap<>();

    private volatile TreeRoots published;
    private int pieces;
    private int vainPieces;
    private int batches;
    private boolean cleaning;

    /** Creates the store on an open file. */
    MvStore(MVStore store, MvFile file) {
        this.store = store;
        this.file = file;
        for (var name : store.getMapNames()) {
            trees.put(new Bucket(name), tree(store, name));
        }
        published = snapshot();
    }

    static MVMap<Bytes, Bytes> tree(MVStore store, String name) {
        var builder = new MVMap.Builder<Bytes, Bytes>();
        builder.setKeyType(BytesType.INSTANCE);
        builder.setValueType(BytesType.INSTANCE);
        return store.openMap(name, builder);
    }

    @Override
    public void write(WriteBatch batch) {
        boolean complete = false;
        try {
            batch.writes().forEach(this::write);
            commit();
            cleanUp();
            complete = true;
        } catch (MVStoreException e) {
            throw failure("write to", e);
        } finally {
            if (!complete) {
                // otherwise the next batch would write a part of this one
                store.closeImmediately();
            }
        }
    }

    @Override
    public StoreView view() {
        while (true) {
            var snapshot = published;
            if (snapshot.tryUse()) {
                return new MvView(this, snapshot);
            }
            if (snapshot == published) {
                throw new StorageException("the store " + file.getFileName() + " is closed");
            }
        }
    }

    @Override
    public Scrubbed scrub(Bucket bucket, Bytes from, long bytesMax) {
        var root = published.roots().get(bucket);
        try {
            return root == null ? new Scrubbed(0, Bytes.EMPTY) : new PageScrub(file, from, bytesMax).run(root.root);
        } catch (MVStoreException e) {
            throw failure("read", e);
        }
    }

    @Override
    public long diskBytes() {
        return file.size();
    }

    /**
     * Copies the live data of the emptiest chunks to a new one. If no chunk is empty enough, moves data from the end of
     * the file into gaps.
     */
    @Override
    public boolean reclaim() {
        try {
            long size = file.size();
            dropUnused();
            boolean copied = store.compact(FILL_PERCENT_MIN, PIECE_BYTES) || moveTail();
            commit();
            dropUnused();
            vainPieces = file.size() < size ? 0 : vainPieces + 1;
            return copied && pieceIsLeft(size);
        } catch (MVStoreException e) {
            throw failure("clean up", e);
        }
    }

    /** Frees the space of chunks that no version uses any more. */
    private void dropUnused() {
        store.executeFilestoreOperation(file::dropUnusedChunks);
        commit();
    }

    /** Moves data from the end of the file; returns whether there was any to move. */
    private boolean moveTail() {
        // a smaller part may fit into a gap that was too small before
        var chunks = file.tail(PIECE_BYTES >> Math.min(vainPieces, TAIL_SHIFT_MAX));
        if (file.getFillRate() >= FILL_PERCENT_MIN || chunks.isEmpty()) {
            return false;
        }
        trees.values().forEach(tree -> PageRewriter.rewrite(tree, chunks));
        PageRewriter.rewrite(store.getMetaMap(), chunks);
        store.executeFilestoreOperation(file::rewriteDirectory);
        return true;
    }

    /** Returns whether to continue. Writes create new garbage all the time, so the number of steps is limited. */
    private boolean pieceIsLeft(long size) {
        pieces++;
        boolean left = vainPieces < VAIN_PIECES_MAX && pieces < VAIN_PIECES_MAX + 4 * size / PIECE_BYTES;
        if (!left) {
            pieces = 0;
            vainPieces = 0;
        }
        return left;
    }

    @Override
    public void close() {
        try {
            published.release();
            store.close();
        } catch (MVStoreException e) {
            throw failure("close", e);
        }
    }

    StorageException failure(String what, MVStoreException cause) {
        if (isDamage(cause)) {
            return new DamagedStoreException(
                    "cannot " + what + " the store " + file.getFileName() + " (" + cause.getMessage() + ")", cause);
        }
        return new StorageException(
                "cannot " + what + " the store " + file.getFileName() + " (" + cause.getMessage()
                        + "): check that its disk works and has free space, then restart the member",
                cause);
    }

    /** Returns whether MVStore has read something invalid, as opposed to a failure of the disk or a closed store. */
    static boolean isDamage(MVStoreException failure) {
        return switch (failure.getErrorCode()) {
            case DataUtils.ERROR_FILE_CORRUPT, DataUtils.ERROR_CHUNK_NOT_FOUND, DataUtils.ERROR_BLOCK_NOT_FOUND -> true;
            case DataUtils.ERROR_READING_FAILED -> failure.getCause() instanceof EOFException;
            default -> failure.getCause() instanceof MVStoreException cause && isDamage(cause);
        };
    }

    private void write(WriteBatch.Write write) {
        var bucket = write.bucket();
        var value = write.value();
        if (value != null) {
            trees.computeIfAbsent(bucket, created -> tree(store, created.name()))
                    .put(write.key(), value);
            return;
        }
        var tree = trees.get(bucket);
        if (tree != null) {
            tree.remove(write.key());
        }
    }

    /** Writes the changes as a chunk, syncs it and publishes it to new views. */
    private void commit() {
        store.commit();
        store.sync();
        publish();
    }

    /**
     * Compacts a little after some batches. A chunk becomes free only when all its pages are obsolete, so without this
     * the file would grow until someone calls {@link #reclaim}.
     */
    private void cleanUp() {
        batches++;
        if (cleaning || batches % BATCHES_PER_LOOK == 0) {
            cleaning = store.compact(FILL_PERCENT_AT_WORK, PIECE_BYTES / 8);
            if (cleaning) {
                commit();
            }
        }
    }

    private void publish() {
        var old = published;
        published = snapshot();
        old.release();
    }

    private TreeRoots snapshot() {
        var roots = new HashMap<Bucket, RootReference<Bytes, Bytes>>();
        trees.forEach((bucket, tree) -> roots.put(bucket, tree.getRoot()));
        return new TreeRoots(store, Map.copyOf(roots));
    }
}
