// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import org.kvorum.bytes.Bytes;

/**
 * The response to {@link Raft#readIndex}: a read is linearizable once the state machine has applied {@code index}.
 *
 * @param index the index to wait for
 * @param context the context of the request
 */
public record ReadState(long index, Bytes context) {}
