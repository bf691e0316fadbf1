// SPDX-License-Identifier: Apache-2.0
/** {@code lock} and {@code elect}. */
@NullMarked
package org.kvorum.cli.subcommand.concurrency;

import org.jspecify.annotations.NullMarked;
