// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.storage;

import java.io.Serial;

/**
 * A store has returned, or was about to return, data that differs from what was written to it. Unlike a full or failing
 * disk, a restart does not fix this: the data of the member must be replaced.
 */
public final class CorruptStoreException extends StorageException {
    @Serial
    private static final long serialVersionUID = 1;

    private static final String REMEDY =
            "; the data of this member is corrupt: remove the member from the cluster and add it again with an empty data directory, or restore the cluster from a snapshot";

    private final String finding;

    /** @param finding the corruption and its location; the message adds what to do */
    public CorruptStoreException(String finding) {
        super(finding + REMEDY);
        this.finding = finding;
    }

    /** @param finding the corruption and its location; the message adds what to do */
    public CorruptStoreException(String finding, Throwable cause) {
        super(finding + REMEDY, cause);
        this.finding = finding;
    }

    /** Returns the message without the remedy. */
    public String finding() {
        return finding;
    }
}
