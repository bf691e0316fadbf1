// SPDX-License-Identifier: Apache-2.0
/**
 * The backup of a running member. {@code Shipper} writes the log, and starts the other work. {@code Lineage},
 * {@code WriterPolicy}, {@code SnapshotPolicy} and {@code RetentionPolicy} decide; they are pure.
 */
@NullMarked
package org.kvorum.backup.write;

import org.jspecify.annotations.NullMarked;
