// SPDX-License-Identifier: Apache-2.0
/** What every command has and uses: its description, one run of it, and blocking calls of the cluster. */
@NullMarked
package org.kvorum.cli.command;

import org.jspecify.annotations.NullMarked;
