// SPDX-License-Identifier: Apache-2.0
/**
 * The data of the state machine on disk: stores of an engine, Raft snapshots, backend snapshots, and the switch to
 * another engine.
 */
@NullMarked
package org.kvorum.server.state;

import org.jspecify.annotations.NullMarked;
