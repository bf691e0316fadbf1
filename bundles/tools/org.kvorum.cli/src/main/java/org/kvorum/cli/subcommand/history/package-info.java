// SPDX-License-Identifier: Apache-2.0
/** {@code history}, {@code diff} and {@code undo}: the history of keys, from a member and from its backup. */
@NullMarked
package org.kvorum.cli.subcommand.history;

import org.jspecify.annotations.NullMarked;
