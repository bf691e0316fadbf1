// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.mvstore;

import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.Page;

/**
 * Checks the last written chunk. MVStore itself checks only its start and its end, but after a power failure the middle
 * may be missing. Such a batch was never acknowledged, so the one before it is used.
 */
final class NewestChunk {
    private NewestChunk() {}

    /**
     * Rolls the store back to the newest complete batch.
     *
     * @throws MVStoreException if neither of the last two batches is complete, so that the file has other damage
     */
    static void check(MVStore store, MvFile file) {
        checkHeader(store, file);
        if (file.newestChunk() < 0) {
            return;
        }
        try {
            readAll(store, file.newestChunk());
        } catch (MVStoreException e) {
            if (store.getCurrentVersion() <= 1) {
                throw e;
            }
            goBack(store, file, e);
        }
    }

    /**
     * Checks that MVStore has not silently rolled back more than one version, by comparing with the version in the
     * file's header.
     */
    private static void checkHeader(MVStore store, MvFile file) {
        var noted = store.getStoreHeader().get("version");
        if (noted == null) {
            return;
        }
        long lost = Long.parseLong(noted.toString(), 16) - store.getCurrentVersion();
        if (lost > 1 || file.newestChunk() < 0) {
            throw DataUtils.newMVStoreException(
                    DataUtils.ERROR_FILE_CORRUPT,
                    "the last batches are missing, from version {0} on",
                    store.getCurrentVersion() + 1);
        }
    }

    private static void goBack(MVStore store, MvFile file, MVStoreException reason) {
        try {
            store.rollbackTo(store.getCurrentVersion() - 1);
            readAll(store, file.newestChunk());
        } catch (MVStoreException | IllegalArgumentException e) {
            reason.addSuppressed(e);
            throw reason;
        }
    }

    private static void readAll(MVStore store, int chunk) {
        for (var name : store.getMapNames()) {
            read(MvStore.tree(store, name).getRootPage(), chunk);
        }
    }

    /**
     * Reads all pages in the chunk. A page is at least as new as its descendants, so older pages need not be visited.
     */
    private static void read(Page<?, ?> page, int chunk) {
        if (page.isLeaf()) {
            return;
        }
        for (int i = 0; i <= page.getKeyCount(); i++) {
            long position = page.getChildPagePos(i);
            if (position == 0) {
                throw DataUtils.newMVStoreException(DataUtils.ERROR_FILE_CORRUPT, "a page has an invalid reference");
            }
            if (DataUtils.getPageChunkId(position) == chunk) {
                read(page.getChildPage(i), chunk);
            }
        }
    }
}
