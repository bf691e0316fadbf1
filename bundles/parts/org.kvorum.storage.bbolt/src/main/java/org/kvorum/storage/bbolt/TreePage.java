// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;

/**
 * A leaf or branch page whose table is valid: the elements fill it without gaps, and the keys are in ascending order.
 *
 * <p>The layout is that of bbolt's pages.
 */
final class TreePage {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle BIG_LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    // There are thousands of pages in memory, so all that a search reads is in this object and its array.
    private final byte[] array;
    private final int offset;
    private final long id;
    private final boolean leaf;
    private final int count;
    private final int pages;

    /** The buffer that has the page, if any. The array of a page with overflow pages then lacks the values. */
    private final @Nullable PageBuffer buffer;

    /**
     * The header of a page.
     *
     * @param overflow the number of pages that it uses after the first
     */
    record Header(long id, int flags, int count, long overflow) {
        static Header of(Bytes page) {
            // the count is the upper half of the same four bytes
            long flagsAndCount = unsigned(page, Layout.FLAGS_AT);
            return new Header(
                    (long) LONG.get(Backing.array(page), Backing.offset(page)),
                    (int) flagsAndCount & 0xffff,
                    (int) (flagsAndCount >>> Short.SIZE),
                    unsigned(page, Layout.OVERFLOW_AT));
        }

        /** Checks that this is the requested page, and a leaf or a branch. */
        void check(long expectedId) throws CorruptPageException {
            if (id != expectedId) {
                throw new CorruptPageException(0, "has the page id " + Long.toUnsignedString(id));
            }
            if (flags != Layout.LEAF && flags != Layout.BRANCH) {
                throw new CorruptPageException(
                        Layout.FLAGS_AT, "is neither leaf nor branch: flags " + Integer.toHexString(flags));
            }
            if (count == 0 && flags == Layout.BRANCH) {
                throw new CorruptPageException(Layout.COUNT_AT, "is a branch without children");
            }
        }

        /** Returns the end of the table, where the first key starts. */
        int tableEnd() {
            return Layout.PAGE_HEADER_BYTES + count * Layout.ELEMENT_BYTES;
        }
    }

    private TreePage(Bytes bytes, Header header, @Nullable PageBuffer buffer) {
        this.buffer = buffer;
        this.array = Backing.array(bytes);
        this.offset = Backing.offset(bytes);
        this.id = header.id();
        this.leaf = header.flags() == Layout.LEAF;
        this.count = header.count();
        this.pages = (int) header.overflow() + 1;
    }

    /** Returns a little-endian view of a page for reading its numbers. */
    static ByteBuffer numbers(Bytes bytes) {
        return bytes.asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Reads a number of four bytes. A view from {@link #numbers} would cost more than all checks of a page. */
    private static long unsigned(Bytes page, int at) {
        Objects.checkIndex(at + Integer.BYTES - 1, page.length());
        return Integer.toUnsignedLong((int) INT.get(Backing.array(page), Backing.offset(page) + at));
    }

    /**
     * Checks the table and returns the end of the last element.
     *
     * @param page at least up to the end of its table
     * @param room the size of the page with all its overflow pages
     */
    static long end(Bytes page, Header header, long room) throws CorruptPageException {
        boolean leaf = header.flags() == Layout.LEAF;
        long end = header.tableEnd();
        for (int i = 0; i < header.count(); i++) {
            int at = Layout.PAGE_HEADER_BYTES + i * Layout.ELEMENT_BYTES;
            int fields = leaf ? at + Integer.BYTES : at;
            long position = unsigned(page, fields);
            long keySize = unsigned(page, fields + 4);
            long valueSize = leaf ? unsigned(page, fields + 8) : 0;
            if (leaf && (unsigned(page, at) & ~Layout.BUCKET) != 0) {
                throw new CorruptPageException(
                        at, "element " + i + " has the unknown flags " + Long.toHexString(unsigned(page, at)));
            }
            if (at + position != end) {
                throw new CorruptPageException(
                        fields, "element " + i + " is at " + (at + position) + ", expected " + end);
            }
            if (keySize == 0 || keySize > Layout.KEY_BYTES_MAX) {
                throw new CorruptPageException(fields + 4, "key " + i + " has " + keySize + " bytes");
            }
            end += keySize + valueSize;
            if (end > room) {
                throw new CorruptPageException(
                        fields + 4, "element " + i + " ends at " + end + ", beyond the page's " + room);
            }
        }
        return end;
    }

    /**
     * Returns a page whose table is checked.
     *
     * @param bytes all used bytes; for a leaf with overflow pages in a buffer, the table is enough
     */
    static TreePage of(Bytes bytes, Header header, @Nullable PageBuffer buffer) {
        var page = new TreePage(bytes, header, buffer);
        for (int i = 0; buffer != null && page.pages > 1 && i < page.count; i++) {
            buffer.onHeap(page.keyStart(i), page.keySize(i));
        }
        return page;
    }

    /** Checks the order of the keys, and returns this page. */
    TreePage ordered() throws CorruptPageException {
        for (int i = 1; i < count; i++) {
            if (compare(array, keyStart(i - 1), keySize(i - 1), array, keyStart(i), keySize(i)) >= 0) {
                throw new CorruptPageException(keyAt(i), "key " + i + " is not greater than the previous key");
            }
        }
        return this;
    }

    /** Returns the leaf page inside the value of a bucket. */
    static TreePage inline(Bytes bytes) throws CorruptPageException {
        if (bytes.length() < Layout.PAGE_HEADER_BYTES) {
            throw new CorruptPageException(0, "it has only " + bytes.length() + " bytes");
        }
        var header = Header.of(bytes);
        header.check(0);
        if (header.flags() != Layout.LEAF) {
            throw new CorruptPageException(Layout.FLAGS_AT, "it is not a leaf");
        }
        if (header.overflow() != 0) {
            throw new CorruptPageException(Layout.OVERFLOW_AT, "it has overflow pages");
        }
        if (header.tableEnd() > bytes.length()) {
            throw new CorruptPageException(Layout.COUNT_AT, header.count() + " elements do not fit into it");
        }
        long end = end(bytes, header, bytes.length());
        if (end != bytes.length()) {
            throw new CorruptPageException(end, "it has " + (bytes.length() - end) + " bytes too many");
        }
        return of(bytes, header, null).ordered();
    }

    /** Returns a page without checking the order of its keys: this process has encoded or checked it. */
    static TreePage written(Bytes bytes) {
        return new TreePage(bytes, Header.of(bytes), null);
    }

    /** Returns an equal page with its own array. */
    TreePage copy() {
        return written(Bytes.copyOf(bytes()));
    }

    boolean leaf() {
        return leaf;
    }

    long id() {
        return id;
    }

    /** Returns the number of pages of the file that it uses. */
    int pages() {
        return pages;
    }

    /** Returns the size of the header, the table, the keys and the values. */
    int usedBytes() {
        int last = count() - 1;
        return last < 0 ? Layout.PAGE_HEADER_BYTES : valueAt(last) + valueSize(last);
    }

    /** Returns the used bytes, which are valid until the next call of any method of a page in the same buffer. */
    ByteBuffer bytes() {
        return window(0, usedBytes());
    }

    /** Returns a value without a copy, valid like {@link #bytes}. */
    ByteBuffer valueBuffer(int index) {
        return window(valueAt(index), valueSize(index));
    }

    private ByteBuffer window(int at, int length) {
        return buffer == null ? ByteBuffer.wrap(array, offset + at, length) : buffer.window(offset + at, length);
    }

    /** Returns the CRC-32C of the used bytes. */
    int checksum() {
        var crc = new CRC32C();
        if (buffer == null || pages == 1) {
            crc.update(array, offset, usedBytes());
        } else {
            crc.update(bytes());
        }
        return (int) crc.getValue();
    }

    /** Returns the index of the first element whose key is not less than the given one. */
    int firstFrom(Bytes key) {
        int low = 0;
        int high = count();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compareKey(middle, key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the index of the child page in whose range the key lies. */
    int childFor(Bytes key) {
        int next = firstFrom(key);
        return next < count() && compareKey(next, key) == 0 ? next : Math.max(0, next - 1);
    }

    /** Compares a key of the page with another one. */
    int compareKey(int index, Bytes key) {
        return compare(array, keyStart(index), keySize(index), Backing.array(key), Backing.offset(key), key.length());
    }

    private int keyStart(int index) {
        return offset + keyAt(index);
    }

    private static int compare(byte[] one, int start, int length, byte[] other, int otherStart, int otherLength) {
        // Most keys are revisions, which are too short for Arrays.compareUnsigned to be fast.
        int common = Math.min(length, otherLength);
        if (common < Long.BYTES) {
            return Arrays.compareUnsigned(one, start, start + length, other, otherStart, otherStart + otherLength);
        }
        int last = common - Long.BYTES;
        // the last eight bytes may overlap those before
        for (int at = 0; ; at = Math.min(at + Long.BYTES, last)) {
            long mine = (long) BIG_LONG.get(one, start + at);
            long its = (long) BIG_LONG.get(other, otherStart + at);
            if (mine != its) {
                return Long.compareUnsigned(mine, its);
            }
            if (at == last) {
                return length - otherLength;
            }
        }
    }

    /** Returns an element of a leaf. */
    Item item(int index) {
        return new Item(key(index), value(index), number(elementAt(index)));
    }

    int count() {
        return count;
    }

    Bytes key(int index) {
        return Bytes.wrap(array, offset + keyAt(index), keySize(index));
    }

    Bytes value(int index) {
        return buffer == null || pages == 1
                ? Bytes.wrap(array, offset + valueAt(index), valueSize(index))
                : buffer.onHeap(offset + valueAt(index), valueSize(index));
    }

    /** Returns the position of the key in the page. */
    int keyAt(int index) {
        return elementAt(index) + number(leaf ? elementAt(index) + 4 : elementAt(index));
    }

    /** Returns the position of the value in the page. */
    int valueAt(int index) {
        return keyAt(index) + keySize(index);
    }

    /** Returns a value that stays valid: a copy, unless it fills most of an array that is not used again. */
    Bytes keptValue(int index) {
        boolean shared = buffer == null && pages > 1 && array.length / 2 <= valueSize(index);
        return shared ? value(index) : Bytes.copyOf(valueBuffer(index));
    }

    boolean bucket(int index) {
        return (number(elementAt(index)) & Layout.BUCKET) != 0;
    }

    long child(int index) {
        return (long) LONG.get(array, offset + elementAt(index) + 8);
    }

    int elementAt(int index) {
        return Layout.PAGE_HEADER_BYTES + index * Layout.ELEMENT_BYTES;
    }

    private int keySize(int index) {
        return number(elementAt(index) + (leaf ? 8 : 4));
    }

    /** Returns the size of a value; a branch has none. */
    private int valueSize(int index) {
        return leaf ? number(elementAt(index) + 12) : 0;
    }

    private int number(int at) {
        return (int) INT.get(array, offset + at);
    }
}
