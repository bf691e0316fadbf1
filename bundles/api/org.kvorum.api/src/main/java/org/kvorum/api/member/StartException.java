// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.io.Serial;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A member cannot start or continue. The message is for its operator: it says what was expected, what was found, and
 * what to do.
 */
public final class StartException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final transient @Nullable Corruption corruption;

    /** Creates an exception with a message for the operator. */
    public StartException(String message) {
        super(message);
        this.corruption = null;
    }

    /** Creates an exception with a message for the operator, and the failure behind it. */
    public StartException(String message, Throwable cause) {
        super(message, cause);
        this.corruption = null;
    }

    /** Creates an exception for files that are missing or do not fit. The message is the finding, then the remedy. */
    public StartException(Corruption.Part corrupt, String finding, String remedy) {
        super(finding + "; " + remedy);
        this.corruption = new Corruption(corrupt, finding, true);
    }

    /** Returns what is corrupt or missing, if this exception itself says so. */
    public Optional<Corruption> corruption() {
        return Optional.ofNullable(corruption);
    }
}
