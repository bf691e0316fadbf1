// SPDX-License-Identifier: Apache-2.0
/**
 * Watches: a hub on its own loop that matches each change once, encodes it once, and sends it to all of its watchers.
 */
@NullMarked
package org.kvorum.watch;

import org.jspecify.annotations.NullMarked;
