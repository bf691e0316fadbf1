// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.Hints;
import org.kvorum.bytes.Bytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The place, length and checksum of each page of an earlier state of a database, from the file {@code pages.hint}. With
 * it, {@link TreeReader} need not read the leaves below an unchanged branch.
 *
 * <p>That is only a guess: a leaf and its branch may both have been written twice, and be back in their places. It is
 * verified against the seal of the meta page, which is the total of the true checksums.
 */
final class PageHint {
    private static final Logger LOG = LoggerFactory.getLogger(PageHint.class);
    private static final String NAME = "pages";

    /** The number of pages, lengths and checksums in a block of the file. */
    private static final int BLOCK_PAGES = 1 << 15;

    private static final int PAGE_BYTES = 3 * Integer.BYTES;

    /** By id: the number of pages with the overflow pages; 0 if no page begins there. */
    private final int[] lengths;

    private final int[] checksums;

    private PageHint(int end) {
        lengths = new int[end];
        checksums = new int[end];
    }

    /** Returns the hint for a file; {@code null} if there is none, or if the file has no seal that could verify it. */
    static @Nullable PageHint read(Hints hints, Meta meta) throws IOException {
        if (meta.seal() == Meta.NO_SEAL) {
            return null;
        }
        var hint = new PageHint((int) meta.end());
        return hints.read(NAME, hint::add).isPresent() ? hint : null;
    }

    private void add(Bytes block) {
        for (var numbers = block.asByteBuffer(); PAGE_BYTES <= numbers.remaining(); ) {
            int id = numbers.getInt();
            int length = numbers.getInt();
            int checksum = numbers.getInt();
            // the file may have been truncated since
            if (0 <= id && id < lengths.length && 0 < length && length <= lengths.length - id) {
                lengths[id] = length;
                checksums[id] = checksum;
            }
        }
    }

    /** Saves the pages of the newest state. A failure only makes the next start slower. */
    static void write(Hints hints, PageSpace space) {
        try (var draft = hints.create(NAME)) {
            var block = ByteBuffer.allocate(BLOCK_PAGES * PAGE_BYTES);
            var sums = space.sums();
            for (int id = sums.next(0); id >= 0; id = sums.next(id + 1)) {
                block.putInt(id).putInt(space.length(id)).putInt(sums.of(id));
                if (!block.hasRemaining()) {
                    draft.add(Bytes.wrap(block.array()));
                    block.clear();
                }
            }
            draft.add(Bytes.wrap(block.array(), 0, block.position()));
            draft.finish();
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("error", e.getMessage())
                    .log("failed to save the page hint file, so the next startup is slower; check the disk");
        }
    }

    /** Returns whether a branch is as it was, and all its children were there. */
    boolean knows(TreePage branch) {
        if (length(branch.id()) == 0 || checksum(branch.id()) != branch.checksum()) {
            return false;
        }
        for (int i = 0; i < branch.count(); i++) {
            if (length(branch.child(i)) == 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns the number of pages that begin at the id; 0 if there was no such page. */
    int length(long id) {
        return 0 <= id && id < lengths.length ? lengths[(int) id] : 0;
    }

    /** Returns the checksum of a page that was there. */
    int checksum(long id) {
        return checksums[(int) id];
    }
}
