// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;
import java.util.Optional;

/**
 * The storage engine of a member and the size of its data.
 *
 * @param engine the storage engine in use
 * @param engines the available engines, sorted by name; the one in use may be missing there
 * @param durable whether the engine in use is durable
 * @param diskBytes the bytes used on disk, or in memory for an engine without files
 * @param sizeBytes allocated bytes as etcd counts them
 * @param sizeInUseBytes bytes in use as etcd counts them
 * @param progress the running switch to another engine, if there is one
 */
public record StorageState(
        String engine,
        List<String> engines,
        boolean durable,
        long diskBytes,
        long sizeBytes,
        long sizeInUseBytes,
        Optional<Progress> progress) {
    public StorageState {
        engines = List.copyOf(engines);
    }

    /**
     * The progress of a switch to another engine.
     *
     * @param target the new engine
     * @param recordsCopied how many records have been copied
     * @param fraction the estimated part that has been copied, from 0 to 1
     */
    public record Progress(String target, long recordsCopied, double fraction) {}
}
