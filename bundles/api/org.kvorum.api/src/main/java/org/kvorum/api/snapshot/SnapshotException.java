// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.snapshot;

import java.io.IOException;
import java.io.Serial;

/** A snapshot file is corrupt or has another format. The message gives the file, the position and the problem. */
public final class SnapshotException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    public SnapshotException(String message) {
        super(message);
    }
}
