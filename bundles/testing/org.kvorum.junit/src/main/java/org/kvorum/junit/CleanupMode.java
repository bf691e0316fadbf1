// SPDX-License-Identifier: Apache-2.0
package org.kvorum.junit;

/** The data to delete between two tests that share a cluster. */
public enum CleanupMode {
    /** Nothing: each test sees the data of the previous one, and stopped members stay stopped. */
    NOTHING,

    /** Deletes keys and leases, and starts stopped members. Revisions continue. Takes milliseconds. */
    KEYS,

    /** Restarts all members with empty directories, on the same ports. Revisions start at 1 again. */
    EVERYTHING
}
