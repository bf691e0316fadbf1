// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.util.Optional;

/**
 * The result of a write.
 *
 * @param revision the revision that the write created
 * @param previous the previous entry, if requested and existing
 */
public record PutResult(long revision, Optional<KvEntry> previous) implements OpResult {}
