// SPDX-License-Identifier: Apache-2.0
/** The executable kvorumctl: runs one command of {@code org.kvorum.cli} over the network. */
@NullMarked
package org.kvorum.ctl;

import org.jspecify.annotations.NullMarked;
