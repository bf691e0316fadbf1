// SPDX-License-Identifier: Apache-2.0
/**
 * The checks of {@code /livez} and {@code /readyz} as Felix health checks. Their executor calls them on its own
 * threads, which they may block.
 */
@NullMarked
package org.kvorum.health;

import org.jspecify.annotations.NullMarked;
