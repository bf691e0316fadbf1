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
 * those that no longer verify. Thread-safe.
 */
final class VerifiedConnections {
    private static final Logger LOG = LoggerFactory.getLogger(VerifiedConnections.class);
    private static final long POLL_SECONDS = 1;

    private final String purpose;
    private final Supplier<ReloadableContext> files;
    private final ExecutorService workers;
    private final InstantSource clock;
    private final Map<Channel, Verified> open = new ConcurrentHashMap<>();
    private final AtomicBoolean polling = new AtomicBoolean();

    /** What the previous poll has found. */
    private volatile @Nullable PeerVerifier previous;

    /** The certificates of the other side, the time of its handshake, and what has accepted it last. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Verified(X509Certificate[] chain, Instant since, PeerVerifier by) {}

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
                                Arrays.copyOf(sent, sent.length, X509Certificate[].class), clock.instant(), verifier));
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
            var verifier = Objects.requireNonNull(files.get().verifier());
            if (verifier == previous) {
                open.forEach((channel, verified) -> {
                    if (verified.by() != verifier) {
                        verifyAgain(channel, verified, verifier);
                    }
                });
            }
            previous = verifier;
        } finally {
            polling.set(false);
            pollLater();
        }
    }

    private void verifyAgain(Channel channel, Verified verified, PeerVerifier verifier) {
        try {
            verifier.verifyAgain(verified.chain(), purpose, verified.since());
            open.replace(channel, new Verified(verified.chain(), verified.since(), verifier));
        } catch (CertificateException e) {
            open.remove(channel);
            LOG.atWarn()
                    .addKeyValue("remote-addr", HandshakeErrors.address(channel.remoteAddress()))
                    .addKeyValue("subject", CertificateNames.commonName(verified.chain()[0]))
                    .addKeyValue("error", e.getMessage())
                    .log("closing a connection whose certificate is no longer trusted");
            var _ = channel.close();
        }
    }
}
