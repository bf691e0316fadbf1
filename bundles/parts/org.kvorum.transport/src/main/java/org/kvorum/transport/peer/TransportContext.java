// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.peer;

import java.util.concurrent.Executor;
import org.kvorum.api.env.Environment;
import org.kvorum.api.transport.PeerHandler;
import org.kvorum.api.transport.TransportOptions;
import org.kvorum.transport.net.HttpRequests;
import org.kvorum.transport.net.PeerHeaders;
import org.kvorum.transport.net.PeerLoop;

/**
 * The objects that all connections of a member share.
 *
 * @param options the identity and the settings of the member
 * @param environment time and randomness
 * @param headers the headers that identify the member
 * @param loop the loop of all connections
 * @param files runs tasks that read and write files
 * @param requests sends short requests
 * @param handler the member
 * @param traffic the metrics
 */
public record TransportContext(
        TransportOptions options,
        Environment environment,
        PeerHeaders headers,
        PeerLoop loop,
        Executor files,
        HttpRequests requests,
        PeerHandler handler,
        Traffic traffic) {}
