// SPDX-License-Identifier: Apache-2.0
/** The families {@code auth}, {@code user} and {@code role}. */
@NullMarked
package org.kvorum.cli.subcommand.auth;

import org.jspecify.annotations.NullMarked;
