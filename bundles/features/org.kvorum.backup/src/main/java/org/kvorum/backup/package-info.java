// SPDX-License-Identifier: Apache-2.0
/**
 * The continuous backup and point-in-time recovery (PITR). {@code format} defines the objects and their names,
 * {@code write} is the backup of a running member, {@code read} the restore, and {@code file} the target for
 * directories.
 */
@NullMarked
package org.kvorum.backup;

import org.jspecify.annotations.NullMarked;
