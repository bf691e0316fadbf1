// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.channel.ChannelHandler;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;

/**
 * TLS for the connections that a server accepts. After a file has changed, the next handshake uses the new content, and
 * connections that no longer verify are closed.
 */
public final class ServerTls implements AutoCloseable {

    private final String endpoint;

    private final FileBacked<ReloadableContext> files;
    private final ExecutorService workers = Workers.start();
    private final ProviderChoice choice;
    private final ExpiryWarnings expiry;
    private final VerifiedConnections connections;

    /**
     * Reads the files.
     *
     * @param endpoint the name of the endpoint in the log: {@code client} or {@code peer}
     * @throws IOException if a file is missing or not valid
     */
    public ServerTls(ServerTlsOptions options, String endpoint, InstantSource clock) throws IOException {
        this.endpoint = endpoint;
        this.choice = new ProviderChoice(options.provider(), clock);

        this.files = new FileBacked<>(
                options.files().names(), contents -> ReloadableContext.forServer(options, contents, clock), clock);
        this.expiry = new ExpiryWarnings(endpoint, clock);
        this.connections = new VerifiedConnections(ChainSearch.CLIENT, this::refresh, workers, clock);
        var _ = refresh();
    }

    /**
     * Returns a handler for a new connection. It must be in front of all handlers for decrypted data. It accepts the
     * handshake, and then leaves Netty's {@code SslHandler} in its place. A failed handshake closes the connection and
     * writes a line to the log.
     *
     * @param plainToo whether to accept connections without TLS as well
     * @param isDefect returns whether a failure is a bug of the code, which is logged with its stack trace
     */
    public ChannelHandler newHandler(boolean plainToo, Predicate<Throwable> isDefect) {
        return new FirstBytes(this, plainToo, isDefect);
    }

    /**
     * Returns how long the certificate, its intermediate CAs and all trusted CAs are valid from now on; negative after
     * one has expired. Also checks for changed files without blocking; they count from the next call on. So the value
     * and the warnings do not depend on new connections, which members open very rarely.
     */
    public Duration remaining() {
        Workers.unlessClosed(workers, this::refresh);
        return expiry.remaining();
    }

    /** Returns what the next connection uses, after checking the files on another thread. */
    CompletableFuture<ReloadableContext> next() {
        return CompletableFuture.supplyAsync(this::refresh, workers);
    }

    private ReloadableContext refresh() {
        var loaded = files.current();
        expiry.check(loaded.expiries());
        return loaded;
    }

    ExecutorService workers() {
        return workers;
    }

    ProviderChoice choice() {
        return choice;
    }

    String endpoint() {
        return endpoint;
    }

    VerifiedConnections connections() {
        return connections;
    }

    /** Stops the threads for handshakes. Connections that are open stay open. */
    @Override
    public void close() {
        workers.shutdown();
    }
}
