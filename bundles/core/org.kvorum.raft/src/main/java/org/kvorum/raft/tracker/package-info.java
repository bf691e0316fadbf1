// SPDX-License-Identifier: Apache-2.0
/**
 * The leader's knowledge of each member's log, and the flow control for sending to it. Mutable; belongs to the
 * consensus thread.
 */
@NullMarked
package org.kvorum.raft.tracker;

import org.jspecify.annotations.NullMarked;
