// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.io.Serial;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A member cannot start or go on. The message is for its operator: it says what was expected, what was found, and what
 * to do.
 */
public final class StartException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final Damage.@Nullable Part damaged;

    /** Creates an exception with a message for the operator. */
    public StartException(String message) {
        super(message);
        this.damaged = null;
    }

    /** Creates an exception with a message for the operator, and the failure behind it. */
    public StartException(String message, Throwable cause) {
        super(message, cause);
        this.damaged = null;
    }

    /** Creates an exception for data that is damaged or missing, so that a repair would help. */
    public StartException(Damage.Part damaged, String message) {
        super(message);
        this.damaged = damaged;
    }

    /** Returns the part that is damaged, if this exception itself says so. */
    public Optional<Damage.Part> damaged() {
        return Optional.ofNullable(damaged);
    }
}
