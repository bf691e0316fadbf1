// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.wal;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.Environment;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Entry;
import org.kvorum.raft.HardState;
import org.kvorum.raft.Snapshot;
import org.osgi.annotation.versioning.ProviderType;

/** Creates and opens write-ahead logs. */
@ProviderType
public interface WalFactory {
    /** Returns a factory whose logs record their metrics in this registry. The default records none. */
    default WalFactory measuredBy(Metrics metrics, Environment environment) {
        return this;
    }

    /** Returns whether the directory holds a log. */
    boolean exists(Disk disk, WalOptions options) throws IOException;

    /**
     * Creates a log with the metadata record and the first entries. Atomic: after a crash there is either no log or a
     * complete one.
     *
     * @param entries the first entries of an initial member; empty for a member that joins a cluster
     * @param hardState the hard state for these entries, or {@link HardState#EMPTY}
     */
    Wal create(Disk disk, WalOptions options, Bytes metadata, List<Entry> entries, HardState hardState)
            throws IOException;

    /**
     * Returns the newest snapshot record with a committed index not above {@code upTo}. Reads only the necessary
     * segments, usually just the last one.
     *
     * @throws WalException if the log is corrupt anywhere but at its end
     */
    Optional<WalSnapshot> newestSnapshot(Disk disk, WalOptions options, long upTo) throws IOException;

    /**
     * Opens a log for appending, and reads all entries after the snapshot. Changes no file: only the first write or
     * {@link Wal#sync} truncates an incomplete write at the end, keeps a copy of that segment as {@code .broken}, and
     * makes the entries that were read durable.
     *
     * @throws WalException if the log is corrupt anywhere but at its end, is locked by another process, or has no such
     *     snapshot record
     */
    WalRecovery open(Disk disk, WalOptions options, WalSnapshot start) throws IOException;

    /**
     * Returns the content of the {@code .snap} file of a snapshot record; empty if there is no such file.
     *
     * @throws WalException if the file is corrupt
     */
    Optional<Snapshot> readSnapshot(Disk disk, WalOptions options, WalSnapshot record) throws IOException;
}
