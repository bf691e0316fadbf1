// SPDX-License-Identifier: Apache-2.0
/** The backup target {@code file:///…}: a directory, usually on a network file system. */
@NullMarked
package org.kvorum.backup.file;

import org.jspecify.annotations.NullMarked;
