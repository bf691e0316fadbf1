// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.wal;

import java.io.IOException;
import java.io.Serial;

/** The WAL cannot be used. The message gives the file, the offset and what to do. */
public sealed class WalException extends IOException permits CorruptWalException {
    @Serial
    private static final long serialVersionUID = 1;

    public WalException(String message) {
        super(message);
    }
}
