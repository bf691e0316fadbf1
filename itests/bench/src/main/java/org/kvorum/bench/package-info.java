// SPDX-License-Identifier: Apache-2.0
/** The command line of the benchmark: a command for each kind of measurement. */
@NullMarked
package org.kvorum.bench;

import org.jspecify.annotations.NullMarked;
