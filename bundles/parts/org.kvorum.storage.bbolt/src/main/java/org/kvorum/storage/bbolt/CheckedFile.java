// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.BucketSize;
import org.kvorum.api.storage.DatabaseEngine;
import org.kvorum.spi.storage.Bucket;

/**
 * The result of a {@link TreeReader}. A store takes it over, and changes it.
 *
 * @param meta the state that was checked
 * @param used the pages of its trees
 * @param sums their checksums
 * @param pagesRead how many of them were not taken from a hint
 * @param buckets all buckets, in order
 * @param keys the size of {@link Bucket#KEY}; {@code null} if a hint was used
 */
record CheckedFile(
        Meta meta,
        BitSet used,
        PageSums sums,
        long pagesRead,
        List<Bucket> buckets,
        @Nullable BucketSize keys) implements DatabaseEngine.Findings {}
