// SPDX-License-Identifier: Apache-2.0
/** {@code alarm}, {@code defrag}, {@code downgrade} and {@code snapshot}. */
@NullMarked
package org.kvorum.cli.subcommand.maintenance;

import org.jspecify.annotations.NullMarked;
