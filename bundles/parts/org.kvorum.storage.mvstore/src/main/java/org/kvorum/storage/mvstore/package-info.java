// SPDX-License-Identifier: Apache-2.0
/**
 * The storage engine {@code mvstore}: H2's MVStore, which has copy-on-write trees and appends changed pages to one
 * file, in chunks.
 */
@NullMarked
package org.kvorum.storage.mvstore;

import org.jspecify.annotations.NullMarked;
