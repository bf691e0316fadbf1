// SPDX-License-Identifier: Apache-2.0
/**
 * A member that cannot run, because its data is corrupt or missing: its peer port, the quarantine, and Raft without a
 * state machine. An extension decides what it does.
 */
@NullMarked
package org.kvorum.server.recovery;

import org.jspecify.annotations.NullMarked;
