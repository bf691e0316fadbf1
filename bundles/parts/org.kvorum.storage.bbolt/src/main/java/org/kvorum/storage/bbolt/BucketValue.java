// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;

/**
 * The value of a bucket in the root tree.
 *
 * @param root the root page of the bucket's own tree; 0 if it has none
 * @param sequence a number that applications may keep in a bucket; etcd does not use it
 * @param inline the only page of a small bucket, which is stored in the value
 */
record BucketValue(long root, long sequence, @Nullable TreePage inline) {
    /**
     * Decodes and checks the value.
     *
     * @param at the position of the value in its page
     */
    static BucketValue decode(Bytes value, int at, String name) throws CorruptPageException {
        if (value.length() < Layout.BUCKET_HEADER_BYTES) {
            throw new CorruptPageException(at, "bucket " + name + " has only " + value.length() + " bytes");
        }
        var numbers = TreePage.numbers(value);
        long root = numbers.getLong(0);
        long sequence = numbers.getLong(Long.BYTES);
        int rest = value.length() - Layout.BUCKET_HEADER_BYTES;
        if (root != 0) {
            if (rest != 0) {
                throw new CorruptPageException(at, "bucket " + name + " has a tree and " + rest + " bytes of its own");
            }
            return new BucketValue(root, sequence, null);
        }
        try {
            return new BucketValue(
                    0, sequence, TreePage.inline(value.slice(Layout.BUCKET_HEADER_BYTES, value.length())));
        } catch (CorruptPageException e) {
            throw new CorruptPageException(
                    at + Layout.BUCKET_HEADER_BYTES + e.offset,
                    "in the page inside bucket " + name + ": " + e.getMessage());
        }
    }

    /** Returns the first part of the value, before an inline page. */
    static Bytes header(long root, long sequence) {
        return Bytes.wrap(ByteBuffer.allocate(Layout.BUCKET_HEADER_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(root)
                .putLong(sequence)
                .array());
    }
}
