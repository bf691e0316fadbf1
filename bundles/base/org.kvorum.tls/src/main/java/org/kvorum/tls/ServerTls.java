// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.channel.ChannelHandler;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** TLS for the connections that a server accepts. After a file has changed, the next handshake uses the new content. */
public final class ServerTls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTls.class);
    private static final Duration WARNING = Duration.ofDays(30);
    private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    private final String endpoint;
    private final InstantSource clock;
    private final FileBacked<ReloadableContext> files;
    private final ExecutorService workers = Workers.start();
    private final ProviderChoice choice;
    private volatile Instant end;
    private Instant nextWarning = Instant.MIN;

    /**
     * Reads the files.
     *
     * @param endpoint the name of the endpoint in the log: {@code client} or {@code peer}
     * @throws IOException if a file is missing or not valid
     */
    public ServerTls(ServerTlsOptions options, String endpoint, InstantSource clock) throws IOException {
        this.endpoint = endpoint;
        this.choice = new ProviderChoice(options.provider(), clock);
        this.clock = clock;
        this.files = new FileBacked<>(
                options.files().names(), contents -> ReloadableContext.forServer(options, contents, clock), clock);
        this.end = files.current().end();
        warnOfEnd();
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
     * Returns how long the certificate is valid from now on; negative after it has expired. Also checks for changed
     * files without blocking; they count from the next call on. So the value and the warnings do not depend on new
     * connections, which members open very rarely.
     */
    public Duration remaining() {
        try {
            workers.execute(this::refresh);
        } catch (RejectedExecutionException closed) {
            // the certificate is not used any more
        }
        return Duration.between(clock.instant(), end);
    }

    /** Returns what the next connection uses, after checking the files on another thread. */
    CompletableFuture<ReloadableContext> next() {
        return CompletableFuture.supplyAsync(this::refresh, workers);
    }

    private ReloadableContext refresh() {
        var loaded = files.current();
        end = loaded.end();
        warnOfEnd();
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

    private synchronized void warnOfEnd() {
        var now = clock.instant();
        var left = Duration.between(now, end);
        if (WARNING.compareTo(left) <= 0 || now.isBefore(nextWarning)) {
            return;
        }
        nextWarning = now.plus(WARNING_INTERVAL);
        if (left.isNegative()) {
            LOG.atError()
                    .addKeyValue("endpoint", endpoint)
                    .addKeyValue("not-after", end)
                    .log("the TLS certificate of this server has expired, so new connections fail: replace its file");
        } else {
            nextWarning = nextWarning.isBefore(end) ? nextWarning : end;
            LOG.atWarn()
                    .addKeyValue("endpoint", endpoint)
                    .addKeyValue("not-after", end)
                    .addKeyValue("days", left.toDays())
                    .log("the TLS certificate of this server expires soon");
        }
    }

    /** Stops the threads for handshakes. Connections that are open stay open. */
    @Override
    public void close() {
        workers.shutdown();
    }
}
