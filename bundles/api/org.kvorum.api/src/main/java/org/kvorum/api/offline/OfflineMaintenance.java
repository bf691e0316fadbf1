// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.offline;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.kvorum.api.env.DiskLockedException;
import org.kvorum.api.kv.KvHash;
import org.kvorum.settings.MemberSettings;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Inspects and maintains database files, and the data directories of members that do not run: those of any storage
 * engine, and those of etcd. Thread-safe; every call blocks.
 *
 * <p>Of the settings of a member, only its directories count. A method throws {@link DiskLockedException} if a member
 * uses the data, and another {@link IOException} if the data is missing or corrupt.
 */
@ProviderType
public interface OfflineMaintenance {
    /** Checks a database file, with or without the digest of a snapshot, and summarizes it. Only reads. */
    Summary summarize(Path database) throws IOException;

    /** Summarizes the snapshot that {@link #export} would write. */
    Summary summarize(MemberSettings member) throws IOException;

    /** Returns the hash of the keys in a database file, up to a revision; 0 for all. Does not change the file. */
    KvHash hashKv(Path database, long revision) throws IOException;

    /** Returns the hash of the keys of a member, up to a revision; 0 for all. */
    KvHash hashKv(MemberSettings member, long revision) throws IOException;

    /**
     * Writes the state after a member's whole log to a new database file in etcd's format, without a digest. Does not
     * sync it.
     */
    void export(MemberSettings member, Path database) throws IOException;

    /**
     * Returns the free space in the store of a member to the file system. Safe against a crash.
     *
     * @param sizes called on this thread with the size before the work, and again after it; never for an engine that is
     *     not durable
     */
    void defragment(MemberSettings member, Consumer<StoreSize> sizes) throws IOException;

    /**
     * Sets the storage version, which determines for etcd whether it can open the database.
     *
     * @param force whether to set a version that this release does not know
     */
    Migration migrate(MemberSettings member, int major, int minor, boolean force) throws IOException;

    /**
     * Verifies all files of a member, and returns one finding or more for each part. Corruption is returned as a
     * finding, not thrown.
     */
    List<Finding> check(MemberSettings member) throws IOException;

    /** Throws what {@link OfflineTools#restore} would for these settings, all of which count. Changes nothing. */
    void requireRestorable(MemberSettings member) throws IOException;

    /**
     * The values of {@code etcdutl snapshot status}.
     *
     * @param hash CRC-32C of all buckets and records
     * @param revision that of the last record
     * @param keys how many keys exist
     * @param storageVersion empty before etcd 3.6
     */
    record Summary(int hash, long revision, long keys, long sizeBytes, String storageVersion) {}

    /** The size of a store, and the part of it that is in use. */
    record StoreSize(long bytes, long bytesInUse) {}

    /**
     * The result of a migration. Nothing has changed if it has no steps and is not forced, as always with an engine
     * that is not durable.
     *
     * @param steps the versions that the store has passed, such as {@code 3.6.0}, in order
     * @param forcedDespite why the migration would have been refused; empty unless it was forced
     */
    record Migration(List<String> steps, String forcedDespite) {
        public Migration {
            steps = List.copyOf(steps);
        }
    }

    /**
     * The state of a part of a member's files.
     *
     * @param part {@code log}, {@code snapshot}, {@code store} or {@code consistency}
     * @param text a sentence, which names the location of any corruption
     */
    record Finding(String part, Verdict verdict, String text) {}

    /** The kinds of findings. */
    enum Verdict {
        /** Everything was read and is intact. */
        OK,
        /** It was not verified, because of corruption in another part. */
        SKIPPED,
        /** A file that the member does not need for startup is corrupt. */
        WARNING,
        /** The member cannot run on this data. */
        CORRUPT
    }
}
