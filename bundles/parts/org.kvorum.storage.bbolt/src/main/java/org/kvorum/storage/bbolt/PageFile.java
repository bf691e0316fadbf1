// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.snapshot.SnapshotException;
import org.kvorum.bytes.Bytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The pages of one state of a database file. Thread-safe. */
final class PageFile {
    private static final Logger LOG = LoggerFactory.getLogger(PageFile.class);
    private static final int PAGE_BYTES_MIN = 1024;
    private static final int PAGE_BYTES_MAX = PAGE_BYTES_MIN << 14;

    private final DiskFile source;
    private final Path file;
    private final Meta meta;
    private final PageCache cache;

    /** {@code null} until {@link TreeReader} has checked the whole file. */
    private final @Nullable PageSums sums;

    private PageFile(DiskFile source, Path file, Meta meta, PageCache cache, @Nullable PageSums sums) {
        this.sums = sums;
        this.source = source;
        this.file = file;
        this.meta = meta;
        this.cache = cache;
    }

    /** Opens a file and selects the valid meta page. */
    static PageFile open(DiskFile source, Path file) throws IOException {
        var meta = newest(source, file);
        long size = source.size();
        if (meta.end() <= Layout.FIRST_PAGE || meta.end() > Integer.MAX_VALUE) {
            throw new SnapshotException(
                    file + ": the meta page has an invalid number of pages: " + Long.toUnsignedString(meta.end()));
        }
        if (meta.end() * meta.pageSize() > size) {
            throw new SnapshotException(file + " is truncated: it has " + size + " bytes, its " + meta.end()
                    + " pages of " + meta.pageSize() + " bytes take " + meta.end() * meta.pageSize());
        }
        return new PageFile(source, file, meta, PageCache.NONE, null);
    }

    /** Returns the same pages, each of which must have its known checksum when it is read. */
    PageFile verifiedBy(PageSums known, PageCache used) {
        return new PageFile(source, file, meta, used, known);
    }

    /** Returns the pages after a transaction that has written this meta page. */
    PageFile after(Meta next) {
        return new PageFile(source, file, next, cache, sums);
    }

    /** Returns the same pages, all of which are read from the file. */
    PageFile uncached() {
        return new PageFile(source, file, meta, PageCache.NONE, sums);
    }

    /** Checks that a start would find this state in the file. No transaction may run meanwhile. */
    void checkMeta() throws IOException {
        if (!newest(source, file).equals(meta)) {
            throw failure("the meta page of transaction " + meta.transaction() + " has changed since it was written");
        }
    }

    /**
     * Writes the meta page of this state again, with the same bytes, and syncs it.
     *
     * <p>Its fsync may have failed in an earlier process. Linux then keeps it in the page cache, marked as clean, while
     * the disk has the state before it, whose pages the next transaction overwrites. No other page needs this: a meta
     * page is written only after their fsync has succeeded.
     */
    void makeDurable() throws IOException {
        boolean found = false;
        for (int page = 0; page < Layout.FIRST_PAGE; page++) {
            long start = (long) page * meta.pageSize();
            var bytes = metaBytes(source, file, start);
            if (isThisState(bytes)) {
                // Without the header, which no checksum protects from a wrong read. It is in the same sector.
                source.write(bytes.position(Layout.PAGE_HEADER_BYTES), start + Layout.PAGE_HEADER_BYTES);
                found = true;
            }
        }
        if (!found) {
            throw new IOException("two reads of its meta page have returned different content");
        }
        source.sync();
    }

    private boolean isThisState(ByteBuffer page) throws IOException {
        try {
            return Meta.decode(page, file).equals(meta);
        } catch (CorruptPageException e) {
            return false;
        }
    }

    /** Checks that neither meta page is corrupt. {@link #open} needs only one. */
    void checkBothMetaPages() throws IOException {
        for (int page = 0; page < Layout.FIRST_PAGE; page++) {
            try {
                metaAt(source, file, (long) page * meta.pageSize());
            } catch (CorruptPageException e) {
                throw failure(page, e);
            }
        }
    }

    Meta meta() {
        return meta;
    }

    /** Returns the root page of the tree of all buckets. */
    long root() {
        return meta.root();
    }

    /** Reads the used part of a page, with its overflow pages, and checks it. */
    TreePage read(long id) throws IOException {
        var cached = cache.find(id);
        if (cached != null) {
            return cached;
        }
        var page = pageIn(id, extended(Bytes.EMPTY, id * meta.pageSize(), meta.pageSize()), null);
        cache.offer(page);
        return page;
    }

    /**
     * Reads a page like {@link #read(long)}, but a leaf is read into the buffer if it fits, and is not cached.
     *
     * @param pagesExpected a guess of its length, which saves a second read
     */
    TreePage read(long id, PageBuffer buffer, int pagesExpected) throws IOException {
        var cached = cache.find(id);
        if (cached != null) {
            return cached;
        }
        readAhead(id, buffer, pagesExpected);
        var page = pageIn(id, buffer);
        if (page.leaf()) {
            return page;
        }
        var kept = page.copy();
        cache.offer(kept);
        return kept;
    }

    /**
     * Fills the buffer with unchecked pages from this one on, as far as one read gets. The file may end before the
     * state does, because reclaiming keeps only the pages that open views use.
     */
    void readAhead(long id, PageBuffer buffer, int pagesMax) throws IOException {
        long start = id * meta.pageSize();
        buffer.restart(start);
        int count = source.read(buffer.extendTo(Math.min(buffer.endMax(), (id + pagesMax) * meta.pageSize())), start);
        buffer.truncateTo(start + Math.max(0, count));
    }

    private void fillTo(PageBuffer buffer, long end) throws IOException {
        long from = buffer.end();
        if (from < end) {
            fill(source, file, buffer.extendTo(end), from);
        }
    }

    /** Returns the checksum of a page of this state. */
    int checksum(long id) {
        return Objects.requireNonNull(sums).of((int) id);
    }

    /** Reads a block into an array of its own in one read, and checks its pages, without caching them. */
    List<TreePage> read(Block block) throws IOException {
        int pageSize = meta.pageSize();
        long first = block.id(0);
        var bytes = extended(Bytes.EMPTY, first * pageSize, block.pages() * pageSize);
        var pages = new ArrayList<TreePage>(block.count());
        for (int i = 0; i < block.count(); i++) {
            pages.add(pageIn(block.id(i), bytes.slice((int) (block.id(i) - first) * pageSize, bytes.length()), null));
        }
        return pages;
    }

    /** Like {@link #read(Block)}, but into the buffer. */
    List<TreePage> read(Block block, PageBuffer buffer) throws IOException {
        readAhead(block.id(0), buffer, block.pages());
        var pages = new ArrayList<TreePage>(block.count());
        for (int i = 0; i < block.count(); i++) {
            pages.add(pageIn(block.id(i), buffer));
        }
        return pages;
    }

    /** Returns the checked page that begins in the buffer. It gets an array of its own if it does not fit. */
    TreePage pageIn(long id, PageBuffer buffer) throws IOException {
        int pageSize = meta.pageSize();
        fillTo(buffer, (id + 1) * pageSize);
        int at = buffer.indexOf(id * pageSize);
        long overflow = Integer.toUnsignedLong(buffer.intAt(at + Layout.OVERFLOW_AT));
        if (overflow == 0) {
            return pageIn(id, buffer.onHeap(at, pageSize), buffer);
        }
        var header = TreePage.Header.of(buffer.onHeap(at, Layout.PAGE_HEADER_BYTES));
        long end = (id + overflow + 1) * pageSize;
        if (header.flags() != Layout.LEAF || header.count() == 0 || buffer.endMax() < end) {
            return pageIn(id, Bytes.copyOf(buffer.window(at, pageSize)), null);
        }
        try {
            long room = room(id, header);
            fillTo(buffer, end);
            var table = buffer.onHeap(at, header.tableEnd());
            TreePage.end(table, header, room);
            return verified(TreePage.of(table, header, buffer));
        } catch (CorruptPageException e) {
            return readAgain(id);
        }
    }

    /** Returns the checked page that begins with these bytes of the file, which are at least one page. */
    private TreePage pageIn(long id, Bytes bytes, @Nullable PageBuffer buffer) throws IOException {
        try {
            return checked(id, bytes, buffer);
        } catch (CorruptPageException e) {
            return readAgain(id);
        }
    }

    /** A page is corrupt only if it is also invalid when it is read again. */
    private TreePage readAgain(long id) throws IOException {
        try {
            var page = checked(id, extended(Bytes.EMPTY, id * meta.pageSize(), meta.pageSize()), null);
            LOG.atWarn()
                    .addKeyValue("path", file)
                    .addKeyValue("page", id)
                    .log("a read has returned wrong data, but a second read is valid; check the disk and the memory");
            return page;
        } catch (CorruptPageException e) {
            throw failure(id, e);
        }
    }

    /** Returns the bucket with the name, if it exists. */
    @Nullable
    BucketValue bucket(Bytes name) throws IOException {
        var page = read(meta.root());
        while (!page.leaf()) {
            page = read(page.child(page.childFor(name)));
        }
        int index = page.firstFrom(name);
        if (index == page.count() || page.compareKey(index, name) != 0) {
            return null;
        }
        try {
            return BucketValue.decode(page.value(index), page.valueAt(index), name.toStringUtf8());
        } catch (CorruptPageException e) {
            throw failure(page.id(), e);
        }
    }

    /** Returns the exception for corruption in a page. */
    SnapshotException failure(long id, CorruptPageException corruption) {
        return failure(file, id, meta.pageSize(), corruption);
    }

    /** Returns the exception for corruption whose place is unknown. */
    SnapshotException failure(String finding) {
        return new SnapshotException(file + ": " + finding);
    }

    private static SnapshotException failure(Path file, long id, int pageSize, CorruptPageException corruption) {
        return new SnapshotException(file + ": page " + id + " is corrupt at its byte " + corruption.offset + " (byte "
                + (id * pageSize + corruption.offset) + " of the file): " + corruption.getMessage());
    }

    /** Checks a page, and reads its overflow pages as far as they are used. */
    private TreePage checked(long id, Bytes page, @Nullable PageBuffer buffer)
            throws IOException, CorruptPageException {
        long start = id * meta.pageSize();
        var header = TreePage.Header.of(page);
        long room = room(id, header);
        var bytes = extended(page, start, header.tableEnd());
        long end = TreePage.end(bytes, header, room);
        if (end > Integer.MAX_VALUE - Long.BYTES) {
            throw new CorruptPageException(Layout.OVERFLOW_AT, "holds " + end + " bytes, more than fit into memory");
        }
        if (header.count() == 0) {
            checkEmpty(bytes.slice(0, meta.pageSize()));
        }
        return verified(TreePage.of(extended(bytes, start, (int) end), header, buffer));
    }

    /** Checks the header of a page, and returns the size of the page with its overflow pages. */
    private long room(long id, TreePage.Header header) throws CorruptPageException {
        header.check(id);
        if (header.overflow() >= meta.end() - id) {
            throw new CorruptPageException(
                    Layout.OVERFLOW_AT, "its " + header.overflow() + " overflow pages go beyond page " + meta.end());
        }
        long room = (header.overflow() + 1) * meta.pageSize();
        if (header.tableEnd() > room) {
            throw new CorruptPageException(
                    Layout.COUNT_AT, header.count() + " elements do not fit into " + room + " bytes");
        }
        return room;
    }

    /** Compares the checksum of a page, or checks the order of its keys if that is unknown. */
    private TreePage verified(TreePage page) throws CorruptPageException {
        if (sums == null) {
            return page.ordered();
        }
        if (!sums.matches(page)) {
            throw new CorruptPageException(
                    0, "its checksum has changed since it was written, or since the member started");
        }
        return page;
    }

    /**
     * Checks that an empty leaf contains only zeros, as bbolt writes it. Otherwise the number of its elements was lost.
     */
    private static void checkEmpty(Bytes page) throws CorruptPageException {
        for (int i = Layout.PAGE_HEADER_BYTES; i < page.length(); i++) {
            if (page.at(i) != 0) {
                throw new CorruptPageException(Layout.COUNT_AT, "has no elements but is not empty");
            }
        }
    }

    boolean contains(long id) {
        return id >= Layout.FIRST_PAGE && id < meta.end();
    }

    /** Returns the bytes extended to the length by the following bytes of the file. */
    private Bytes extended(Bytes bytes, long start, int length) throws IOException {
        int known = bytes.length();
        if (length <= known) {
            return bytes;
        }
        var array = new byte[length];
        bytes.copyTo(array, 0);
        fill(source, file, ByteBuffer.wrap(array, known, length - known), start + known);
        return Bytes.wrap(array);
    }

    private static Meta newest(DiskFile source, Path file) throws IOException {
        CorruptPageException corruption;
        try {
            var first = metaAt(source, file, 0);
            return second(source, file, first.pageSize())
                    .filter(second -> Long.compareUnsigned(second.transaction(), first.transaction()) > 0)
                    .orElse(first);
        } catch (CorruptPageException e) {
            corruption = e;
        }
        // without the first meta page, the page size is unknown: try all positions where the second one may start
        for (int pageSize = PAGE_BYTES_MIN; pageSize <= PAGE_BYTES_MAX; pageSize *= 2) {
            var second = second(source, file, pageSize);
            if (second.isPresent()) {
                return second.get();
            }
        }
        if (Meta.BYTES <= source.size()) {
            // A later version may also have another checksum.
            Meta.requireKnownVersion(metaBytes(source, file, 0), file);
        }
        var reason = corruption.getMessage() + "; and no second meta page was found: this is not a bbolt database";
        throw new SnapshotException("invalid database: "
                + failure(file, 0, 0, new CorruptPageException(corruption.offset, reason))
                        .getMessage());
    }

    /** Returns the second meta page for this page size, if it is valid. */
    private static Optional<Meta> second(DiskFile source, Path file, int pageSize) throws IOException {
        try {
            return Optional.of(metaAt(source, file, pageSize)).filter(meta -> meta.pageSize() == pageSize);
        } catch (CorruptPageException e) {
            return Optional.empty();
        }
    }

    /** Reads an invalid meta page again, because the other one has an older state. */
    private static Meta metaAt(DiskFile source, Path file, long start) throws IOException, CorruptPageException {
        if (source.size() < start + Meta.BYTES) {
            throw new CorruptPageException(0, "the file has only " + source.size() + " bytes");
        }
        Meta meta;
        try {
            meta = Meta.decode(metaBytes(source, file, start), file);
        } catch (CorruptPageException e) {
            meta = Meta.decode(metaBytes(source, file, start), file);
        }
        int size = meta.pageSize();
        if (size < PAGE_BYTES_MIN || size > PAGE_BYTES_MAX || Integer.bitCount(size) != 1) {
            throw new CorruptPageException(24, "the page size is " + Integer.toUnsignedString(size));
        }
        return meta;
    }

    private static ByteBuffer metaBytes(DiskFile source, Path file, long start) throws IOException {
        var bytes = new byte[Meta.BYTES];
        fill(source, file, ByteBuffer.wrap(bytes), start);
        return TreePage.numbers(Bytes.wrap(bytes));
    }

    private static void fill(DiskFile source, Path file, ByteBuffer target, long start) throws IOException {
        long position = start;
        while (target.hasRemaining()) {
            int count = source.read(target, position);
            if (count < 0) {
                throw new SnapshotException(file + " ended at byte " + position + " while it was read");
            }
            position += count;
        }
    }
}
