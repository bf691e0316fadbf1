// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.snapshot.RecordVisitor;
import org.kvorum.api.storage.BucketSize;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;

/** Reads the root and the tree of each bucket in order, and checks everything that a {@link PageHint} does not know. */
final class TreeReader {
    /**
     * The maximum depth. Branches have at least two children, so this is enough for any disk; a deeper tree is corrupt.
     */
    private static final int DEPTH_MAX = 64;

    private final PageFile pages;
    private final @Nullable RecordVisitor target;
    private final PageSums sums = new PageSums();
    private final List<Bucket> buckets = new ArrayList<>();

    /** For all leaves of buckets, if no target keeps their records. */
    private final PageBuffer buffer;

    /**
     * The pages that were read. A second reference to a page means that the tree is corrupt and may contain a cycle.
     */
    private final BitSet used = new BitSet();

    private @Nullable PageHint hint;
    private boolean lends;
    private long pagesRead;

    // the size of the bucket of keys
    private long keys;
    private long keyBytes;
    private Bytes lastKey = Bytes.EMPTY;

    /** The depth of the leaves of the keys; negative until the first one was read. */
    private int keysDepth = -1;

    /** Creates a reader; without a target, it only checks the file. */
    TreeReader(PageFile pages, @Nullable RecordVisitor target) {
        this.buffer = PageBuffer.take(pages.meta().pageSize());
        this.pages = pages;
        this.target = target;
    }

    /** Returns a reader that only checks, and skips the leaves that the hint knows. The file must have a seal. */
    static TreeReader hinted(PageFile pages, PageHint hint) {
        var reader = new TreeReader(pages, null);
        reader.hint = hint;
        return reader;
    }

    /** Returns a reader whose target keeps no record, so that all leaves can be read into one buffer. */
    static TreeReader lending(PageFile pages, RecordVisitor target) {
        var reader = new TreeReader(pages, target);
        reader.lends = true;
        return reader;
    }

    /** Reads all buckets. Call it once. */
    CheckedFile read() throws IOException {
        if (!pages.contains(pages.root())) {
            throw pages.failure(
                    0, new CorruptPageException(32, "the root is page " + Long.toUnsignedString(pages.root())));
        }
        walk(pages.read(pages.root()), Bytes.EMPTY, Bytes.EMPTY, 0, null);
        buffer.release();
        long seal = pages.meta().seal();
        if (seal != Meta.NO_SEAL && seal != sums.total()) {
            throw pages.failure(
                    "the checksum of all pages does not match that in the meta page: a page has changed since it was written");
        }
        return new CheckedFile(
                pages.meta(),
                used,
                sums,
                pagesRead,
                buckets,
                hint == null ? new BucketSize(keys, keyBytes, lastKey) : null);
    }

    /**
     * Reads the leaves of a tree from left to right, and returns the number of levels below the page.
     *
     * @param from the lower limit of all keys, inclusive
     * @param to the upper limit, exclusive; empty for no limit
     * @param bucket the owner of the tree; {@code null} for the tree of all buckets
     */
    private int walk(TreePage page, Bytes from, Bytes to, int depth, @Nullable Bucket bucket) throws IOException {
        try {
            use((int) page.id(), page.pages(), page.checksum());
            pagesRead += page.pages();
            checkInterval(page, from, to);
            if (depth == DEPTH_MAX) {
                throw new CorruptPageException(0, "is too deep in the tree");
            }
            if (!page.leaf()) {
                return skipLeaves(page, to, depth, bucket) ? 1 : children(page, to, depth, bucket) + 1;
            }
            if (Bucket.KEY.equals(bucket)) {
                keysDepth = depth;
            }
            if (bucket == null) {
                buckets(page);
            } else {
                records(bucket, page);
            }
            return 0;
        } catch (CorruptPageException e) {
            throw pages.failure(page.id(), e);
        }
    }

    /**
     * Takes the leaves below a branch from the hint, if it knows them. The last leaves of the keys, and those of other
     * buckets, are always read: they change so often that their pages come back to the same places.
     */
    private boolean skipLeaves(TreePage branch, Bytes to, int depth, @Nullable Bucket bucket)
            throws CorruptPageException {
        if (hint == null
                || !Bucket.KEY.equals(bucket)
                || depth + 1 != keysDepth
                || to.isEmpty()
                || !hint.knows(branch)) {
            return false;
        }
        for (int i = 0; i < branch.count(); i++) {
            long child = branch.child(i);
            use((int) child, hint.length(child), hint.checksum(child));
        }
        return true;
    }

    /** Reads the trees below a branch. They must have the same height: a pointer that skips a level hides keys. */
    private int children(TreePage branch, Bytes to, int depth, @Nullable Bucket bucket)
            throws IOException, CorruptPageException {
        int height = 0;
        var block = new ArrayDeque<TreePage>();
        for (int i = 0; i < branch.count(); i++) {
            long child = branch.child(i);
            if (!pages.contains(child)) {
                throw new CorruptPageException(
                        branch.elementAt(i) + 8, "child " + i + " is page " + Long.toUnsignedString(child));
            }
            boolean dropped = bucket != null && (target == null || lends);
            if (dropped && block.isEmpty() && i > 0 && height == 0) {
                int pagesMax =
                        Math.max(1, PageBuffer.BLOCK_BYTES_MAX / pages.meta().pageSize());
                block.addAll(pages.read(Block.of(branch, i, pages.meta().end(), branch.count() - i, pagesMax), buffer));
            }
            var page = block.isEmpty() ? pages.read(child) : block.remove();
            if (!page.leaf() && i > 0 && height == 0) {
                throw otherHeight(branch, i);
            }
            int below = walk(page, branch.key(i), i + 1 < branch.count() ? branch.key(i + 1) : to, depth + 1, bucket);
            if (i > 0 && below != height) {
                throw otherHeight(branch, i);
            }
            height = below;
        }
        return height;
    }

    private static CorruptPageException otherHeight(TreePage branch, int child) {
        return new CorruptPageException(
                branch.elementAt(child) + 8, "child " + child + " has a different height than the previous child");
    }

    private void use(int first, int length, int checksum) throws CorruptPageException {
        for (int id = first; id < first + length; id++) {
            if (used.get(id)) {
                throw new CorruptPageException(0, "is part of the tree twice");
            }
        }
        used.set(first, first + length);
        sums.add(first, checksum);
    }

    private static void checkInterval(TreePage page, Bytes from, Bytes to) throws CorruptPageException {
        if (page.count() == 0) {
            return;
        }
        if (page.key(0).compareTo(from) < 0) {
            throw new CorruptPageException(page.keyAt(0), "the first key is less than the key in the parent page");
        }
        int last = page.count() - 1;
        if (!to.isEmpty() && page.key(last).compareTo(to) >= 0) {
            throw new CorruptPageException(
                    page.keyAt(last), "the last key is not less than the next key in the parent page");
        }
    }

    private void buckets(TreePage leaf) throws IOException, CorruptPageException {
        for (int i = 0; i < leaf.count(); i++) {
            if (!leaf.bucket(i)) {
                throw new CorruptPageException(leaf.elementAt(i), "the root contains a record that is not a bucket");
            }
            bucket(new Bucket(name(leaf, i)), leaf.value(i), leaf.valueAt(i));
        }
    }

    /**
     * Reads a bucket.
     *
     * @param at the position of the value in its page
     */
    private void bucket(Bucket bucket, Bytes value, int at) throws IOException, CorruptPageException {
        buckets.add(bucket);
        if (target != null) {
            target.begin(bucket);
        }
        var content = BucketValue.decode(value, at, bucket.name());
        if (content.inline() != null) {
            records(bucket, content.inline());
        } else if (!pages.contains(content.root())) {
            throw new CorruptPageException(
                    at, "bucket " + bucket.name() + " begins at page " + Long.toUnsignedString(content.root()));
        } else {
            walk(pages.read(content.root()), Bytes.EMPTY, Bytes.EMPTY, 0, bucket);
        }
    }

    private void records(Bucket bucket, TreePage leaf) throws IOException, CorruptPageException {
        if (bucket.equals(Bucket.KEY) && leaf.count() > 0) {
            keys += leaf.count();
            keyBytes += leaf.usedBytes() - leaf.keyAt(0);
            lastKey = Bytes.wrap(leaf.key(leaf.count() - 1).toByteArray());
        }
        for (int i = 0; i < leaf.count(); i++) {
            if (leaf.bucket(i)) {
                throw new CorruptPageException(leaf.elementAt(i), "bucket " + bucket.name() + " holds another bucket");
            }
            if (target != null) {
                target.accept(bucket, leaf.key(i), leaf.value(i));
            }
        }
    }

    private static String name(TreePage leaf, int index) throws CorruptPageException {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(leaf.key(index).toByteArray()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new CorruptPageException(leaf.keyAt(index), "the name of bucket " + index + " is not valid UTF-8");
        }
    }
}
