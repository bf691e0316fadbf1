// SPDX-License-Identifier: Apache-2.0
/** The family {@code check}, which puts load on a cluster. */
@NullMarked
package org.kvorum.cli.subcommand.check;

import org.jspecify.annotations.NullMarked;
