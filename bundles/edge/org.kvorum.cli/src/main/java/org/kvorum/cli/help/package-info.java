// SPDX-License-Identifier: Apache-2.0
/** The catalogue of all commands, the way from a command line to one of them, and the commands about the program. */
@NullMarked
package org.kvorum.cli.help;

import org.jspecify.annotations.NullMarked;
