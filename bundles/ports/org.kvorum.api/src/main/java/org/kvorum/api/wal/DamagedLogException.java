// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.wal;

import java.io.Serial;

/** A log does not hold what was written to it. Unlike a full or failing disk, this does not end with a restart. */
public final class DamagedLogException extends WalException {
    @Serial
    private static final long serialVersionUID = 1;

    public DamagedLogException(String message) {
        super(message);
    }
}
