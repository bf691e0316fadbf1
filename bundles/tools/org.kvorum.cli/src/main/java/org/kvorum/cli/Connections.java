// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import java.io.IOException;
import java.util.List;
import org.kvorum.client.net.HttpGetResponse;
import org.kvorum.client.rpc.RpcClient;
import org.osgi.annotation.versioning.ConsumerType;

/** The connections of one command line. They are opened on demand and closed together. Thread-safe. */
@ConsumerType
public interface Connections extends AutoCloseable {
    /** Returns the endpoints as the user has written them, at least one. */
    List<String> endpoints();

    /**
     * Returns a client of whichever endpoint is reachable. May wait for a login.
     *
     * @throws CommandFailure if the login fails
     */
    RpcClient any();

    /** Returns a client of one endpoint, as {@link #any()} does. It need not be one of {@link #endpoints()}. */
    RpcClient to(String endpoint);

    /**
     * Returns the response to an HTTP GET request to an endpoint.
     *
     * @param path begins with a slash
     * @throws IOException if the endpoint has no such page or cannot be reached
     */
    HttpGetResponse page(String endpoint, String path) throws IOException;

    @Override
    void close();
}
