// SPDX-License-Identifier: Apache-2.0
/** Failure injection for tests, controlled as with etcd's gofail. */
@NullMarked
package org.kvorum.failpoints;

import org.jspecify.annotations.NullMarked;
