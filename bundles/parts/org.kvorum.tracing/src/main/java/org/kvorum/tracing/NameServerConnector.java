// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tracing;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.client.dns.NameServer;
import org.kvorum.client.net.MemberConnector;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.concurrent.Futures;
import org.kvorum.text.HostPort;

/** Resolves an endpoint at the name server of a target {@code dns://SERVER/HOST:PORT}. */
record NameServerConnector(MemberConnector dialer, NameServer names) implements MemberConnector {
    @Override
    public Scheduler scheduler() {
        return dialer.scheduler();
    }

    @Override
    public boolean usesTls(String endpoint) {
        return dialer.usesTls(endpoint);
    }

    @Override
    public CompletableFuture<List<List<SocketAddress>>> resolve(String endpoint) {
        var server = HostPort.parse(endpoint.substring("http://".length()));
        var result = new CompletableFuture<List<List<SocketAddress>>>();
        Thread.ofPlatform()
                .name("kvorum-tracing-resolver")
                .daemon()
                .start(() -> Futures.complete(
                        result,
                        () -> List.of(names.addresses(server.host()).stream()
                                .<SocketAddress>map(address -> new InetSocketAddress(address, server.port()))
                                .toList())));
        return result;
    }

    @Override
    public CompletableFuture<Channel> connect(String endpoint, List<SocketAddress> addresses, boolean early) {
        return dialer.connect(endpoint, addresses, early);
    }
}
