// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.sim;

import java.io.Serial;

/**
 * The power failed, or the process was killed, while a disk was in use. Not an {@link java.io.IOException}, because no
 * code may handle it and continue.
 */
public final class PowerFailure extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    PowerFailure() {
        super("the power is off");
    }
}
