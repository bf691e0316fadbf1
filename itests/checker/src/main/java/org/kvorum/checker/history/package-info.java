// SPDX-License-Identifier: Apache-2.0
/**
 * The history of clients: operations, watches and their responses as immutable records, with a text form that can be
 * replayed, and an HTML page.
 *
 * <p>Written by the tests that use a store, read by the checkers. Records and {@link HistoryRecorder} are thread-safe.
 */
@NullMarked
package org.kvorum.checker.history;

import org.jspecify.annotations.NullMarked;
