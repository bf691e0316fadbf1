// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bytes.wire;

import java.io.Serial;
import java.nio.charset.CharacterCodingException;

/** The bytes are not a well-formed protobuf message. The message gives the problem and the offset. */
public final class WireFormatException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    public WireFormatException(String message) {
        super(message);
    }

    WireFormatException(String message, CharacterCodingException cause) {
        super(message, cause);
    }

    /** Returns whether the problem is a text that is not UTF-8. */
    public boolean isInvalidText() {
        return getCause() instanceof CharacterCodingException;
    }
}
