// SPDX-License-Identifier: Apache-2.0
/**
 * The multi-version (MVCC) store. {@link org.kvorum.mvcc.MvccStore} implements {@link org.kvorum.api.kv.KvStore}. The
 * index of all keys is in memory ({@link org.kvorum.mvcc.KeyTree}, {@link org.kvorum.mvcc.KeyEntry},
 * {@link org.kvorum.mvcc.KeyHistory}) and the pairs are in the backend, stored by revision
 * ({@link org.kvorum.mvcc.Records}).
 *
 * <pre>
 *   apply loop:  request -> RevisionWriter (one open revision) -> KeyTree + backend, publish() -> PublishedState
 *   any thread:  PublishedState (root, revision, compact revision) -> RangeReads -> index, cache, backend
 *   background:  Compactor -> view of the backend, deletions in slices
 * </pre>
 */
@NullMarked
package org.kvorum.mvcc;

import org.jspecify.annotations.NullMarked;
