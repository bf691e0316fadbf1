// SPDX-License-Identifier: Apache-2.0
/**
 * Exposes the checks of {@code /livez} and {@code /readyz} as Felix Health Checks. They run on the threads of the
 * health check executor, and may block.
 */
@NullMarked
package org.kvorum.health;

import org.jspecify.annotations.NullMarked;
