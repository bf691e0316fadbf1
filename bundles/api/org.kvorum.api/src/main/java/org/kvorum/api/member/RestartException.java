// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.io.Serial;

/** A member has stopped because it cannot run on its data. Its owner must call {@link StartedMember#restart}. */
public final class RestartException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final Corruption.Part part;
    private final boolean intact;

    /** Creates the exception with the reason for the repair. */
    public RestartException(Corruption corruption) {
        super(corruption.finding());
        this.part = corruption.part();
        this.intact = corruption.intact();
    }

    /** Returns the reason for the repair. */
    public Corruption corruption() {
        return new Corruption(part, String.valueOf(getMessage()), intact);
    }
}
