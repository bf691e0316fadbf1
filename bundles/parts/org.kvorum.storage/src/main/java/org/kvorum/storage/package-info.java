// SPDX-License-Identifier: Apache-2.0
/**
 * The backend: the buffer between the state machine and a storage engine. Writes are buffered and committed to the
 * engine in batches. Readers see the buffers and the engine as one, and never wait for writers.
 */
@NullMarked
package org.kvorum.storage;

import org.jspecify.annotations.NullMarked;
