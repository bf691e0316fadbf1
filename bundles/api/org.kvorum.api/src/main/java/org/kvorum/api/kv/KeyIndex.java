// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import java.util.function.Predicate;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.RangeRequest;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The keys that a request was admitted to read. The methods are those of {@link KvStore}, and may block. They throw an
 * {@link IllegalArgumentException} for a range that is not within one of the admitted ranges.
 */
@ProviderType
public interface KeyIndex {
    /** See {@link KvStore#range}. */
    RangeResult range(RangeRequest request);

    /** See {@link KvStore#usage}. */
    KeyUsage usage(KeyRange range);

    /** See {@link KvStore#visitKeys}. */
    boolean visitKeys(KeyRange range, Predicate<Bytes> visitor);
}
