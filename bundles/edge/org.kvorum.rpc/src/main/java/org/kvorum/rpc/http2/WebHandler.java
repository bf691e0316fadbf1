// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.http2;

/** Handles the requests of a port that are not for gRPC. */
@FunctionalInterface
public interface WebHandler {
    /**
     * Begins a request. The content of its body arrives as messages, in pieces of any size. Called on the event loop of
     * the connection; must not block.
     */
    CallEvents open(WebExchange request);
}
