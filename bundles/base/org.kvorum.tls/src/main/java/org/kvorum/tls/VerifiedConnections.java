// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open connections whose other side was verified. After the CAs or the revocation lists have changed, it closes
 * those that no longer verify. It sends them a {@link ConnectionOutdated} first, and also those of a client whose own
 * certificate has changed. Thread-safe.
 */
final class VerifiedConnections {
    private static final Logger LOG = LoggerFactory.getLogger(VerifiedConnections.class);
    private static final long POLL_SECONDS = 1;
    private static final long DRAIN_SECONDS = 5;

    private final String purpose;
    private final Supplier<ReloadableContext> files;
    private final ExecutorService workers;
    private final InstantSource clock;
    private final Map<Channel, Verified> open = new ConcurrentHashMap<>();
    private final AtomicBoolean polling = new AtomicBoolean();

    /** What the previous poll has found. */
    private volatile @Nullable ReloadableContext previous;

    /** The certificates of the other side, the time of its handshake, and the files of its last check. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Verified(X509Certificate[] chain, Instant since, ReloadableContext files) {}

    /**
     * Creates the set.
     *
     * @param purpose {@link ChainSearch#CLIENT} or {@link ChainSearch#SERVER}: what the other side is
     * @param files reads the files
     */
    VerifiedConnections(
            String purpose, Supplier<ReloadableContext> files, ExecutorService workers, InstantSource clock) {
        this.purpose = purpose;
        this.files = files;
        this.workers = workers;
        this.clock = clock;
    }

    /** Adds a connection when its handshake has succeeded, until it is closed. */
    void add(Channel channel, SslHandler handler, ReloadableContext loaded) {
        var verifier = loaded.verifier();
        if (verifier == null || !verifier.hasFiles()) {
            return;
        }
        handler.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess() && channel.isOpen()) {
                var sent = handler.engine().getSession().getPeerCertificates();
                open.put(
                        channel,
                        new Verified(
                                Arrays.copyOf(sent, sent.length, X509Certificate[].class), clock.instant(), loaded));
                channel.closeFuture().addListener(_ -> open.remove(channel));
                pollLater();
            }
        });
    }

    private void pollLater() {
        if (!open.isEmpty() && !polling.getAndSet(true)) {
            CompletableFuture.delayedExecutor(
                            POLL_SECONDS, TimeUnit.SECONDS, task -> Workers.unlessClosed(workers, task))
                    .execute(this::poll);
        }
    }

    /** A file that is being written may lack a CA, so it counts only if two polls in a row find it. */
    @SuppressWarnings("ReferenceEquality")
    private void poll() {
        try {
            var loaded = files.get();
            boolean settled = loaded == previous;
            open.forEach((channel, verified) -> {
                if (verified.files() == loaded) {
                    return;
                }
                if (!verified.files().clientChain().equals(loaded.clientChain())) {
                    // The server closes it as soon as it stops trusting the old certificate.
                    channel.pipeline().fireUserEventTriggered(new ConnectionOutdated());
                }
                if (settled) {
                    verifyAgain(channel, verified, loaded);
                }
            });
            previous = loaded;
        } finally {
            polling.set(false);
            pollLater();
        }
    }

    private void verifyAgain(Channel channel, Verified verified, ReloadableContext loaded) {
        try {
            Objects.requireNonNull(loaded.verifier()).verifyAgain(verified.chain(), purpose, verified.since());
            open.replace(channel, new Verified(verified.chain(), verified.since(), loaded));
        } catch (CertificateException e) {
            open.remove(channel);
            channel.eventLoop().execute(() -> {
                var outdated = new ConnectionOutdated();
                channel.pipeline().fireUserEventTriggered(outdated);
                var _ = channel.eventLoop()
                        .schedule(
                                () -> close(channel, verified, e),
                                outdated.isDraining() ? DRAIN_SECONDS : 0,
                                TimeUnit.SECONDS);
            });
        }
    }

    private static void close(Channel channel, Verified verified, CertificateException reason) {
        if (channel.isOpen()) {
            LOG.atWarn()
                    .addKeyValue("remote-addr", HandshakeErrors.address(channel.remoteAddress()))
                    .addKeyValue("subject", CertificateNames.commonName(verified.chain()[0]))
                    .addKeyValue("error", reason.getMessage())
                    .log("closing a connection whose certificate is no longer trusted");
            var _ = channel.close();
        }
    }
}
