// SPDX-License-Identifier: Apache-2.0
/**
 * The continuous backup. {@code format} has the objects and their names, {@code write} the work of a member,
 * {@code read} the restore, and {@code file} the target for directories.
 */
@NullMarked
package org.kvorum.backup;

import org.jspecify.annotations.NullMarked;
