// SPDX-License-Identifier: Apache-2.0
/** {@code get}, {@code put}, {@code del}, {@code txn} and {@code compaction}. */
@NullMarked
package org.kvorum.cli.subcommand.kv;

import org.jspecify.annotations.NullMarked;
