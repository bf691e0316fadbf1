// SPDX-License-Identifier: Apache-2.0
/** The family {@code endpoint}. */
@NullMarked
package org.kvorum.cli.subcommand.endpoint;

import org.jspecify.annotations.NullMarked;
