// SPDX-License-Identifier: Apache-2.0
/**
 * Checks histories of clients of an etcd-like store. Pure functions of a history: no clock, no thread, no disk.
 *
 * <h2>How linearizability is decided, and why not key by key</h2>
 *
 * A history of independent registers may be cut by key, because linearizability is local to objects. etcd's keys are
 * not independent: every response has the revision of the whole store, a transaction may change many keys, and two
 * histories that are each correct for their key can be impossible together (both keys claim revision 7). So the history
 * is not divided by key. That is not necessary either, because the revisions are the linearization order. Each
 * effective write has its own revision, and each answered read a place between two of them.
 *
 * <p>For a given order by revisions there is a linearization that keeps it if and only if (1) no operation was invoked
 * after a revision behind its own place had been seen ({@link org.kvorum.checker.TimeBounds}), and (2) replaying the
 * order gives each operation its response. Reads between two writes are ordered by invocation. Both checks take linear
 * time.
 *
 * <p>Only the gaps need a search: revisions that no answered operation claims, written by operations of unknown outcome
 * or by the store itself (an expired lease). There the checker uses the algorithm of Wing, Gong and Lowe: it linearizes
 * one of the open operations, continues, returns when a response does not fit, and remembers each combination of
 * revision, used operations and state that failed ({@link org.kvorum.checker.GapSearch}). Before it tries an operation,
 * it checks the evidence ({@link org.kvorum.checker.Evidence}): reads, previous values and watches tell what a revision
 * wrote, and the version of a key tells how often it was written, and thus in which revisions it was not. Operations of
 * unknown outcome that fit into no gap were never executed.
 */
@NullMarked
package org.kvorum.checker;

import org.jspecify.annotations.NullMarked;
