// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.kvorum.cli.Connections;
import org.kvorum.cli.NetworkConnections;
import org.kvorum.client.net.ConnectionOptions;
import org.kvorum.client.net.HttpGetResponse;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.tls.TlsFiles;

/** Connections without TLS. All endpoints lead to the same server. */
public class PlainConnections implements Connections {
    private final List<String> endpoints;
    private final Optional<String> page;
    private final Connections real;

    /**
     * Creates anonymous connections to the first endpoint.
     *
     * @param page the response to all HTTP requests; if empty, the server answers
     */
    public PlainConnections(List<String> endpoints, Optional<String> page) {
        this(endpoints, endpoints.get(0), Credentials.NONE, page);
    }

    /** Creates connections to a server. */
    public PlainConnections(List<String> endpoints, String server, Credentials user, Optional<String> page) {
        this.endpoints = endpoints;
        this.page = page;
        var tls = ConnectionOptions.tls(TlsFiles.NONE, "", false);
        var options = new ConnectionOptions(
                tls, false, Duration.ZERO, Duration.ZERO, Duration.ZERO, false, Integer.MAX_VALUE);
        try {
            this.real = new NetworkConnections(List.of(server), options, user, Duration.ofMinutes(1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public List<String> endpoints() {
        return endpoints;
    }

    @Override
    public RpcClient any() {
        return real.any();
    }

    @Override
    public RpcClient to(String endpoint) {
        return any();
    }

    @Override
    public HttpGetResponse page(String endpoint, String path) throws IOException {
        return page.isPresent() ? HttpGetResponse.of(page.get()) : real.page(endpoint, path);
    }

    @Override
    public void close() {
        real.close();
    }
}
