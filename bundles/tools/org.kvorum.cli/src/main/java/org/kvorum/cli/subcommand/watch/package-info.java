// SPDX-License-Identifier: Apache-2.0
/** {@code watch}, also with {@code -i}. */
@NullMarked
package org.kvorum.cli.subcommand.watch;

import org.jspecify.annotations.NullMarked;
