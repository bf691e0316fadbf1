// SPDX-License-Identifier: Apache-2.0
/**
 * Raft consensus as a deterministic state machine: its input is step, tick and propose, its output is one immutable
 * Ready. Called by the member's loop and by the simulator, on one thread. It has no threads, clocks, files, sockets or
 * randomness of its own. The protocol and the behaviour are those of etcd-io/raft, and messages and entries correspond
 * to its {@code raftpb}.
 *
 * <p>Comments cite the "paper", <i>In Search of an Understandable Consensus Algorithm (Extended Version)</i> by Ongaro
 * and Ousterhout, and the "thesis", <i>Consensus: Bridging Theory and Practice</i> by Ongaro. "Own rule" marks what
 * Kvorum adds to these and to etcd; docs/internals/raft.md lists these rules. As in etcd, a membership change takes
 * effect when it is applied; in the thesis (section 4.1), it does when it is appended.
 */
@Export(attribute = {"x-internal:=true", Internal.MODULES})
@Version("0.1.0")
@NullMarked
package org.kvorum.raft;

import org.jspecify.annotations.NullMarked;
import org.kvorum.cnf.Internal;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
