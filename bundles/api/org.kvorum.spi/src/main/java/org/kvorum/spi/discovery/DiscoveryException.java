// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.discovery;

import java.io.Serial;

/** The initial members cannot be found. The message tells the operator which setting to correct. */
public final class DiscoveryException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    /** Creates the exception. */
    public DiscoveryException(String message) {
        super(message);
    }
}
