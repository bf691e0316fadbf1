// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.Serial;

/** A member has no data. It must first learn from the others who it may be. */
public final class NoDataException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    NoDataException() {
        super("the data directory is empty");
    }
}
