// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.sim;

/** The steps of a {@link MemoryDisk}. */
public enum DiskStep {
    /** Opens a file, or creates it. */
    OPEN(true),
    /** Reads from a file. */
    READ(false),
    /** Writes to a file. */
    WRITE(true),
    /** Truncates a file. */
    TRUNCATE(true),
    /** Syncs a file. */
    SYNC(true),
    /** Looks up a name, or lists a directory. */
    LIST(false),
    /** Creates directories. */
    CREATE_DIRECTORIES(true),
    /** Renames a file or directory. */
    RENAME(true),
    /** Deletes a file or directory. */
    DELETE(true),
    /** Syncs a directory. */
    SYNC_DIRECTORY(true),
    /** Locks a file. */
    LOCK(true);

    private final boolean changing;

    DiskStep(boolean changing) {
        this.changing = changing;
    }

    /** Returns whether the step may change the disk. */
    public boolean isChanging() {
        return changing;
    }
}
