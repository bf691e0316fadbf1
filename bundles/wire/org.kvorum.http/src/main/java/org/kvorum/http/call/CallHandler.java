// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import org.osgi.annotation.versioning.ConsumerType;

/** Handles all calls of a port. */
@FunctionalInterface
@ConsumerType
public interface CallHandler {
    /** Begins a call. Called on the event loop of the connection; must not block. */
    CallEvents open(CallTransport call);
}
