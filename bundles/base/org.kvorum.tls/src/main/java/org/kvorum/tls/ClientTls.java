// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.channel.ChannelHandler;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/**
 * TLS for the connections that a client opens. After a file has changed, the next handshake uses the new content, and
 * connections that no longer verify are closed.
 */
public final class ClientTls implements AutoCloseable {
    private final ClientTlsOptions options;
    private final FileBacked<ReloadableContext> files;
    private final ExecutorService workers = Workers.start();
    private final ProviderChoice choice;
    private final VerifiedConnections connections;

    /**
     * Reads the files.
     *
     * @param provider all but {@link TlsProvider#JDK} allow BoringSSL, for a server that has shown a certificate that
     *     it supports
     * @throws IOException if a file is missing or not valid
     */
    public ClientTls(ClientTlsOptions options, TlsProvider provider, InstantSource clock) throws IOException {
        this.options = options;
        this.choice = new ProviderChoice(TlsProvider.AUTO, clock);
        this.files = new FileBacked<>(
                options.files().names(),
                contents -> ReloadableContext.forClient(options, provider, contents, clock),
                clock);
        this.connections = new VerifiedConnections(ChainSearch.SERVER, files::current, workers, clock);
    }

    /**
     * Starts to follow the expiry of the client's certificate and its intermediate CAs. The result works as
     * {@link ServerTls#remaining()} does.
     *
     * @param endpoint the name of the endpoint in the log
     */
    public Supplier<Duration> followExpiry(String endpoint, InstantSource clock) {
        var expiry = new ExpiryWarnings(endpoint, clock);
        Runnable check = () -> expiry.check(files.current().expiries());
        check.run();
        return () -> {
            Workers.unlessClosed(workers, check);
            return expiry.remaining();
        };
    }

    VerifiedConnections connections() {
        return connections;
    }

    /**
     * Returns a handler for a new connection. It must be in front of all handlers for decrypted data, and may be added
     * before the connection is open. It keeps what they write until the handshake begins, and then leaves Netty's
     * {@code SslHandler} in its place.
     *
     * @param host the host that the client connects to
     */
    public ChannelHandler newHandler(String host, int port) {
        return new ClientStart(this, options.serverName().isEmpty() ? host : options.serverName(), port);
    }

    CompletableFuture<ReloadableContext> next() {
        return CompletableFuture.supplyAsync(files::current, workers);
    }

    boolean verifies() {
        return !options.acceptsAll();
    }

    ProviderChoice choice() {
        return choice;
    }

    ExecutorService workers() {
        return workers;
    }

    /** Stops the threads for handshakes. Connections that are open stay open. */
    @Override
    public void close() {
        workers.shutdown();
    }
}
