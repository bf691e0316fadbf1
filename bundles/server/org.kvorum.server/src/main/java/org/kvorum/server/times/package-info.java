// SPDX-License-Identifier: Apache-2.0
/** The table that says when each revision was written. It belongs to one member, and is not replicated. */
@NullMarked
package org.kvorum.server.times;

import org.jspecify.annotations.NullMarked;
