// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

/** The constants of bbolt's file format. */
final class Layout {
    /** id u64, flags u16, count u16, overflow u32. */
    static final int PAGE_HEADER_BYTES = 16;

    static final int FLAGS_AT = 8;
    static final int COUNT_AT = 10;
    static final int OVERFLOW_AT = 12;

    static final int BRANCH = 0x01;
    static final int LEAF = 0x02;
    static final int META = 0x04;

    /**
     * In a branch: position u32, key size u32, child u64. In a leaf: flags u32, position u32, key size u32, value size
     * u32.
     */
    static final int ELEMENT_BYTES = 16;

    /** The flag of a leaf element whose value is a bucket. */
    static final int BUCKET = 0x01;

    /**
     * The size of the header in the value of a bucket: root u64, sequence u64. If the root is 0, a leaf page follows.
     */
    static final int BUCKET_HEADER_BYTES = 16;

    static final int KEY_BYTES_MAX = 32768;

    /** The page size of new files. Those of others may have a different one. */
    static final int PAGE_BYTES = 4096;

    /** The first page after the two meta pages. */
    static final long FIRST_PAGE = 2;

    private Layout() {}
}
