// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Knows for which remote addresses BoringSSL can be used. It supports only some certificates, and shows that when it is
 * too late to change the provider. So the choice depends on earlier handshakes. Thread-safe.
 */
final class ProviderChoice {
    /**
     * An application protocol (ALPN) that is never selected. A client offers it to say that BoringSSL supports its
     * certificate.
     */
    static final String SUPPORTED_CERTIFICATE = "kvorum-rsa-or-p256";

    /**
     * An API server of Kubernetes opens dozens of connections, one after the other. Few other clients have this many.
     */
    private static final int GRPC_CONNECTIONS_MIN = 3;

    private static final int ADDRESSES_MAX = 1024;

    /**
     * A handshake also fails if a connection breaks. The retry of an unsupported client comes within this time, and
     * shows its certificate.
     */
    private static final Duration AFTER_FAILURE = Duration.ofMinutes(1);

    private final TlsProvider provider;

    private final InstantSource clock;

    /** The addresses that get the JDK, and until when; the oldest comes first. */
    private final Map<String, Instant> unsupported = new LinkedHashMap<>();

    /** The number of open connections whose certificates BoringSSL supports. */
    private final Map<String, Integer> supported = new HashMap<>();

    ProviderChoice(TlsProvider provider, InstantSource clock) {
        this.clock = clock;
        this.provider = provider;
    }

    /**
     * Returns whether a client gets BoringSSL. By default, it must say that its certificate is supported, or be a gRPC
     * client on a host that is connected with such certificates only. gRPC reconnects by itself if that guess is wrong.
     *
     * @param protocols the application protocols that it offers
     */
    synchronized boolean suitsClient(String address, List<String> protocols) {
        return !hasFallenBack(address)
                && (provider == TlsProvider.BORINGSSL
                        || protocols.contains(SUPPORTED_CERTIFICATE)
                        || (protocols.equals(List.of("h2"))
                                && supported.getOrDefault(address, 0) >= GRPC_CONNECTIONS_MIN));
    }

    /** Returns whether a connection to a server uses BoringSSL: another one must have shown its certificate. */
    synchronized boolean suitsServer(String address) {
        return !hasFallenBack(address) && supported.containsKey(address);
    }

    /** Learns from the handshake of a connection. */
    void observe(String address, SslHandler handler, Channel channel) {
        handler.handshakeFuture().addListener(handshake -> {
            if (!handshake.isSuccess()) {
                // A rejection by the rules does not count, because it is the same with both providers.
                if (handler.engine() instanceof ReferenceCountedOpenSslEngine
                        && CertificateRejectedException.in(handshake.cause()) == null) {
                    // If BoringSSL is tried first, the retry must find the JDK however late it comes.
                    fallBack(
                            address,
                            provider == TlsProvider.BORINGSSL
                                    ? Instant.MAX
                                    : clock.instant().plus(AFTER_FAILURE));
                }
            } else if (isSupported(handler.engine().getSession())) {
                opened(address);
                channel.closeFuture().addListener(done -> closed(address));
            } else {
                fallBack(address, Instant.MAX);
            }
        });
    }

    private static boolean isSupported(SSLSession session) {
        try {
            return Certificate.parse(session.getPeerCertificates()[0].getEncoded())
                    .suitsBoringSsl();
        } catch (SSLPeerUnverifiedException | CertificateException unverified) {
            // A client that accepts all certificates has not parsed it before.
            return false;
        }
    }

    synchronized void opened(String address) {
        supported.merge(address, 1, Integer::sum);
        if (provider == TlsProvider.BORINGSSL) {
            forget(address);
        }
    }

    private synchronized void closed(String address) {
        supported.computeIfPresent(address, (same, count) -> count == 1 ? null : count - 1);
    }

    private synchronized void fallBack(String address, Instant until) {
        unsupported.merge(address, until, (old, next) -> old.isAfter(next) ? old : next);
        if (unsupported.size() > ADDRESSES_MAX) {
            unsupported.remove(unsupported.keySet().iterator().next());
        }
    }

    synchronized boolean hasFallenBack(String address) {
        return clock.instant().isBefore(unsupported.getOrDefault(address, Instant.MIN));
    }

    synchronized void forget(String address) {
        unsupported.remove(address);
    }
}
