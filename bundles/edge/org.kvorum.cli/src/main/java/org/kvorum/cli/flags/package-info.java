// SPDX-License-Identifier: Apache-2.0
/** Flags and arguments, and how words become their values, with pflag's rules and error texts. */
@NullMarked
package org.kvorum.cli.flags;

import org.jspecify.annotations.NullMarked;
