// SPDX-License-Identifier: Apache-2.0
/**
 * Gogo commands in the scope {@code kvorum}, which work in any Gogo shell, and Kvorum's own shell on the terminal or on
 * a TCP socket.
 */
@NullMarked
package org.kvorum.shell;

import org.jspecify.annotations.NullMarked;
