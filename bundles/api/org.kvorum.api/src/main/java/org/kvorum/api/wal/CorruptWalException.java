// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.wal;

import java.io.Serial;

/** The WAL is corrupt. Unlike a full or failing disk, a restart does not fix this. */
public final class CorruptWalException extends WalException {
    @Serial
    private static final long serialVersionUID = 1;

    private static final String REMEDY =
            "; restore the file from a copy, or remove this member from the cluster and add it"
                    + " again with an empty data directory, or restore the cluster from a snapshot";

    private final String finding;

    /** @param finding the corruption and its location; the message adds what to do */
    public CorruptWalException(String finding) {
        super(finding + REMEDY);
        this.finding = finding;
    }

    /** Returns the message without the remedy. */
    public String finding() {
        return finding;
    }
}
