// SPDX-License-Identifier: Apache-2.0
/**
 * Raft consensus as a deterministic state machine: its input is step, tick and propose, its output is one immutable
 * Ready. Called by the member's loop and by the simulator, on one thread. It has no threads, clocks, files, sockets or
 * randomness of its own. Messages and entries correspond to etcd's {@code raftpb}.
 */
@Export(attribute = "x-internal:=true")
@Version("0.1.0")
@NullMarked
package org.kvorum.raft;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
