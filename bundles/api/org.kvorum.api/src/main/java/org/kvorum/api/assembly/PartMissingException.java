// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.assembly;

import java.io.Serial;

/** A part that a member needs is missing. The message names the part and the bundle that provides it. */
public final class PartMissingException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    /** Creates the exception. */
    public PartMissingException(String message) {
        super(message);
    }
}
