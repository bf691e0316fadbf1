// SPDX-License-Identifier: Apache-2.0
/** {@code make-mirror}. */
@NullMarked
package org.kvorum.cli.subcommand.mirror;

import org.jspecify.annotations.NullMarked;
