// SPDX-License-Identifier: Apache-2.0
/**
 * The objects of a backup. Their names are the whole catalogue, so that a member can check the backup without a key:
 *
 * <pre>
 * timelines/format-1            the format version
 * timelines/ID_…                one for each history
 * ID/snapshots/INDEX_….db.zst   a snapshot in etcd's format, and beside it the marks of that snapshot
 * ID/log/INDEX_….log.zst        a chunk of committed entries, up to that index
 * </pre>
 */
@NullMarked
package org.kvorum.backup.format;

import org.jspecify.annotations.NullMarked;
