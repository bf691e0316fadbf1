// SPDX-License-Identifier: Apache-2.0
/**
 * Gogo commands of the scope {@code kvorum}, which work in any Gogo shell, and Kvorum's own shell at the terminal and
 * on a socket.
 */
@NullMarked
package org.kvorum.shell;

import org.jspecify.annotations.NullMarked;
