// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.handler.ssl.OpenSslCertificateException;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.ResumableX509ExtendedTrustManager;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Verifies the certificates of the other side: by Go's rules, then against the revocation lists, and then by the
 * configured check. The JDK's rules do not apply.
 */
sealed class PeerVerifier extends X509ExtendedTrustManager {
    /** The CAs of the configured file, if there is one. */
    private final @Nullable CertificatePool configured;

    private final X509Certificate[] announced;

    /** Why that file has no CA, if it seems to have one. */
    private final Optional<String> unusable;

    private final Revocations revocations;
    private final boolean hasFiles;
    private final CertificateCheck check;
    private final InstantSource clock;
    private @Nullable CertificatePool ofSystem;

    PeerVerifier(TlsFiles files, FileContents contents, CertificateCheck check, InstantSource clock)
            throws IOException, GeneralSecurityException {
        this.configured = files.authorities().isEmpty() ? null : read(files.authorities(), contents);
        this.announced = configured == null ? new X509Certificate[0] : configured.forRuntime();
        this.unusable = announced.length > 0
                ? Optional.empty()
                : Pem.ignored(contents.of(files.authorities())).map(reason -> files.authorities() + ": " + reason);
        this.revocations = Revocations.of(files.revocations(), contents);
        this.check = check;
        this.hasFiles = configured != null || !files.revocations().isEmpty();
        this.clock = clock;
    }

    private static CertificatePool read(String name, FileContents contents) throws IOException {
        try {
            return new CertificatePool(Pem.authorities(contents.of(name)));
        } catch (GeneralSecurityException e) {
            throw new IOException(name + ": " + e.getMessage(), e);
        }
    }

    private synchronized CertificatePool trusted() throws CertificateException {
        if (unusable.isPresent()) {
            throw new CertificateException("x509: certificate signed by unknown authority (" + unusable.get() + ")");
        }
        if (configured != null) {
            return configured;
        }
        if (ofSystem == null) {
            ofSystem = Der.read(
                    "cannot read the system's trusted CA certificates",
                    () -> CertificatePool.ofSystem(System.getenv()));
        }
        return ofSystem;
    }

    /**
     * Verifies what the other side has sent.
     *
     * @param host the address of a client, or the name for which a server must be valid
     */
    private void verify(X509Certificate[] chain, String purpose, String host) throws CertificateRejectedException {
        boolean server = purpose.equals(ChainSearch.SERVER);
        AlternativeNames verified = null;
        try {
            var sent = parse(chain);
            ChainSearch.verify(sent, trusted(), purpose, clock.instant());
            verified = sent.get(0).names();
            if (server) {
                checkName(verified, host);
            }
            if (!KeyConverter.suitsTls(sent.get(0).key())) {
                throw new CertificateException("tls: the certificate has " + CertificateAndKey.UNSUITABLE_KEY);
            }
            revocations.check(sent);
            check.check(sent.get(0).forRuntime(), host);
        } catch (CertificateException e) {
            // Go gives the detailed reason only to clients.
            var rejection = e instanceof CertificateRejectedException refusal
                            && (!server || refusal.alert() == CertificateRejectedException.Alert.DECODE_ERROR)
                    ? refusal
                    : new CertificateRejectedException(
                            CertificateRejectedException.Alert.BAD_CERTIFICATE, e.getMessage());
            rejection.setNames(verified);
            throw rejection;
        }
    }

    /** Returns whether a change of files can change its verdict. */
    boolean hasFiles() {
        return hasFiles;
    }

    /**
     * Verifies the certificates of an open connection against the CAs and the revocation lists. It is enough if they
     * were valid at the handshake: an expiry ends no connection, also not when an unrelated file changes.
     */
    void verifyAgain(X509Certificate[] chain, String purpose, Instant handshake) throws CertificateException {
        var sent = parse(chain);
        revocations.check(sent);
        try {
            ChainSearch.verify(sent, trusted(), purpose, handshake);
        } catch (CertificateRejectedException _) {
            // The CA's certificate may have been issued again since.
            ChainSearch.verify(sent, trusted(), purpose, clock.instant());
        }
    }

    private static List<Certificate> parse(X509Certificate[] chain) throws CertificateException {
        var sent = new ArrayList<Certificate>();
        for (var certificate : chain) {
            try {
                sent.add(Certificate.of(certificate));
            } catch (CertificateException e) {
                throw new CertificateRejectedException(
                        CertificateRejectedException.Alert.DECODE_ERROR,
                        "tls: failed to parse certificate: " + e.getMessage());
            }
        }
        if (sent.stream().anyMatch(certificate -> KeyConverter.isTooLong(certificate.key()))) {
            throw new CertificateException("tls: a certificate has an RSA key of more than 8192 bits");
        }
        return sent;
    }

    private static void checkName(AlternativeNames names, String asked) throws CertificateRejectedException {
        // gRPC leaves the port on a host with an underscore.
        var host = asked.replaceFirst("^([^:]+):\\d+$", "$1");
        if (!names.include(host)) {
            var all = new ArrayList<>(names.hosts());
            all.addAll(names.addressStrings());
            throw CertificateRejectedException.unverified("certificate is "
                    + (all.isEmpty()
                            ? "not valid for any names, but wanted to match "
                            : "valid for " + String.join(", ", all) + ", not ")
                    + host);
        }
    }

    private void verify(X509Certificate[] chain, String purpose, SSLEngine engine) throws CertificateException {
        try {
            verify(chain, purpose, Objects.requireNonNullElse(engine.getPeerHost(), ""));
        } catch (CertificateRejectedException refusal) {
            throw announce(refusal, engine);
        }
        // A resumed session would skip these checks, although the time or the address may be another one. But a TLS 1.2
        // server has already promised a ticket, and the JDK sends none for an invalid session; see OfClients.
        var session = engine.getHandshakeSession();
        if (session != null
                && (engine.getUseClientMode() || !session.getProtocol().equals("TLSv1.2"))) {
            session.invalidate();
        }
    }

    /** Returns the exception that makes the engine send the alert of a rejection, if it can. */
    CertificateException announce(CertificateRejectedException refusal, SSLEngine engine) {
        return refusal;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind, SSLEngine engine) throws CertificateException {
        verify(chain, ChainSearch.CLIENT, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind, SSLEngine engine) throws CertificateException {
        verify(chain, ChainSearch.SERVER, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind, Socket socket) throws CertificateException {
        verify(chain, ChainSearch.CLIENT, socket.getInetAddress().getHostAddress());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind, Socket socket) throws CertificateException {
        var session = ((SSLSocket) socket).getHandshakeSession();
        verify(chain, ChainSearch.SERVER, Objects.requireNonNullElse(session.getPeerHost(), ""));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind) throws CertificateException {
        throw new CertificateException("the address of the client is unknown");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind) throws CertificateException {
        throw new CertificateException("the name of the server is unknown");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return announced.clone();
    }

    /** Accepts every server, on sockets. */
    static final class None extends PeerVerifier {
        None(FileContents contents, InstantSource clock) throws IOException, GeneralSecurityException {
            super(TlsFiles.NONE, contents, CertificateCheck.NONE, clock);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String kind, Socket socket) {
            // The user has asked for no check.
        }
    }

    /**
     * Also verifies resumed sessions: those of TLS 1.2, and all of BoringSSL, which resumes them although they are
     * invalidated. That runs on the event loop. The checks of the client port do not block, and members do not resume
     * sessions. Netty allows this interface only without sockets, which clients use.
     */
    static final class OfClients extends PeerVerifier implements ResumableX509ExtendedTrustManager {
        OfClients(ServerTlsOptions options, FileContents contents, InstantSource clock)
                throws IOException, GeneralSecurityException {
            super(options.files(), contents, options.check(), clock);
            if (!options.files().authorities().isEmpty() && getAcceptedIssuers().length == 0) {
                LoggerFactory.getLogger(PeerVerifier.class)
                        .atWarn()
                        .addKeyValue("file", options.files().authorities())
                        .log("the trusted CA file contains no PEM certificate, so all certificates are rejected");
            }
        }

        @Override
        CertificateException announce(CertificateRejectedException refusal, SSLEngine engine) {
            return engine instanceof ReferenceCountedOpenSslEngine
                    ? new OpenSslCertificateException(refusal.getMessage(), refusal, refusal.alert().verdict)
                    : refusal;
        }

        @Override
        public void resumeClientTrusted(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
            super.verify(chain, ChainSearch.CLIENT, Objects.requireNonNullElse(engine.getPeerHost(), ""));
        }

        @Override
        public void resumeServerTrusted(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
            throw new CertificateException("this side is the server");
        }
    }
}
