// SPDX-License-Identifier: Apache-2.0
/** The family {@code member}, and {@code move-leader}. */
@NullMarked
package org.kvorum.cli.subcommand.member;

import org.jspecify.annotations.NullMarked;
