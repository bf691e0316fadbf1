// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import org.kvorum.bytes.Bytes;

/**
 * The estimated size of the keys with a prefix, and of their values.
 *
 * @param prefix what the keys begin with
 * @param bytes the size of all revisions that the store has
 * @param historyBytes the part of that in older revisions and deleted keys, which a compaction can free
 */
public record PrefixSize(Bytes prefix, long bytes, long historyBytes) {}
