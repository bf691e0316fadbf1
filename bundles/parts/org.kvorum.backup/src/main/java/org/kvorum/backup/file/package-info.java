// SPDX-License-Identifier: Apache-2.0
/** The backup target {@code file:///…}: a folder, usually on a network file system. */
@NullMarked
package org.kvorum.backup.file;

import org.jspecify.annotations.NullMarked;
