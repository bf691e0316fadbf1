// SPDX-License-Identifier: Apache-2.0
/** Keys, leases and locks, as far as a user may read them; and the undo of a prefix. */
@NullMarked
package org.kvorum.console.keys;

import org.jspecify.annotations.NullMarked;
