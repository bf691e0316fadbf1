// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.io.Serial;

/** The member stops because it was removed from its cluster. This is not an error. */
public final class RemovedException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    public RemovedException() {
        super("the member has been permanently removed from the cluster");
    }
}
