// SPDX-License-Identifier: Apache-2.0
/**
 * The storage engine {@code rocksdb}, for large data: a log-structured merge tree whose files are compressed with zstd
 * and a dictionary each. The bundle contains RocksDB and its native libraries, and is installed as a plugin.
 */
@NullMarked
package org.kvorum.storage.rocksdb;

import org.jspecify.annotations.NullMarked;
