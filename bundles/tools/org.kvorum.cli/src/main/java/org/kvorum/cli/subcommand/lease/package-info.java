// SPDX-License-Identifier: Apache-2.0
/** The family {@code lease}. */
@NullMarked
package org.kvorum.cli.subcommand.lease;

import org.jspecify.annotations.NullMarked;
