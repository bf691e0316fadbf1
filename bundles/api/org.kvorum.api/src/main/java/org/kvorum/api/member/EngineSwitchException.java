// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.io.Serial;

/**
 * A switch to another storage engine was rejected or has failed. The member keeps using its current engine. The message
 * gives the reason and what to do.
 */
public final class EngineSwitchException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    public EngineSwitchException(String message) {
        super(message);
    }

    public EngineSwitchException(String message, Throwable cause) {
        super(message, cause);
    }
}
