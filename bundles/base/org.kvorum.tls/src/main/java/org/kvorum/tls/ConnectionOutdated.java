// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

/**
 * A user event in the pipeline of an open connection: a new connection would have other certificates, or would be
 * rejected. Either the certificate of this client was replaced, or that of the other side is no longer trusted. Only in
 * the second case is the connection closed. The event may come more than once.
 */
public final class ConnectionOutdated {
    private boolean draining;

    ConnectionOutdated() {}

    /** Gets a few seconds before the connection is closed, to replace it without a loss. Call it from the handler. */
    public void drain() {
        draining = true;
    }

    boolean isDraining() {
        return draining;
    }
}
