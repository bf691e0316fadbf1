// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The certificate and the context for new connections. They are replaced after a change of the files. A context
 * remembers sessions, so a session that was verified with old files cannot be resumed with new ones.
 *
 * @param context makes the handlers of connections
 * @param alternative makes handlers with BoringSSL where a {@link ProviderChoice} allows it; {@code null} if the first
 *     context serves all
 * @param verifier verifies the other side; {@code null} if nothing does
 * @param clientChain the certificates that a client presents; empty on a server
 * @param expiries the certificate of this side with its intermediate CAs, and on a server the trusted CAs
 */
record ReloadableContext(
        SslContext context,
        @Nullable SslContext alternative,
        @Nullable PeerVerifier verifier,
        List<X509Certificate> clientChain,
        List<Expiry> expiries) {
    private static final long SESSION_SECONDS = 3600;

    static ReloadableContext forServer(ServerTlsOptions options, FileContents contents, InstantSource clock)
            throws IOException, GeneralSecurityException {
        var identity = CertificateAndKey.of(options.files(), contents);
        warnOfIgnoredBlocks(options.files(), contents);
        boolean verifies = options.requiresClientCertificates();
        if (verifies) {
            CertificateReading.install();
        }
        var verifier = verifies ? new PeerVerifier.OfClients(options, contents, clock) : null;
        var expiries = new ArrayList<>(Expiry.ofChain(options.files().certificate(), identity.chain()));
        if (verifier != null) {
            Stream.of(verifier.getAcceptedIssuers())
                    .forEach(ca -> expiries.add(Expiry.of(options.files().authorities(), ca, false)));
        }
        var builder = SslContextBuilder.forServer(new SingleKeyManager(identity))
                .clientAuth(verifies ? ClientAuth.REQUIRE : ClientAuth.NONE)
                .trustManager(verifier == null ? new EmptyTrustManager() : verifier);
        finish(builder, options.protocols(), options.applicationProtocols());
        boolean boringSsl =
                options.provider() != TlsProvider.JDK && identity.suitsBoringSsl() && hasBoringSsl(options.protocols());
        return new ReloadableContext(
                builder.sslProvider(boringSsl && !verifies ? SslProvider.OPENSSL : SslProvider.JDK)
                        .build(),
                boringSsl && verifies ? builder.sslProvider(SslProvider.OPENSSL).build() : null,
                verifier,
                List.of(),
                List.copyOf(expiries));
    }

    static ReloadableContext forClient(
            ClientTlsOptions options, TlsProvider provider, FileContents contents, InstantSource clock)
            throws IOException, GeneralSecurityException {
        warnOfIgnoredBlocks(options.files(), contents);
        var builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        CertificateReading.install();
        var verifier =
                options.acceptsAll() ? null : new PeerVerifier(options.files(), contents, options.check(), clock);
        if (verifier == null) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE).endpointIdentificationAlgorithm(null);
        } else {
            builder.trustManager(verifier);
        }
        boolean boringSsl = provider != TlsProvider.JDK;
        List<X509Certificate> chain = List.of();
        if (!options.files().isAnonymous()) {
            var identity = CertificateAndKey.of(options.files(), contents);
            builder.keyManager(new SingleKeyManager(identity));
            boringSsl &= identity.suitsBoringSsl();
            chain = identity.chain();
        }
        // A server of Go rejects a list in which it knows nothing.
        var offered = boringSsl && options.applicationProtocols().isEmpty()
                ? List.of("http/1.1", ProviderChoice.SUPPORTED_CERTIFICATE)
                : options.applicationProtocols();
        finish(builder, options.protocols(), offered);
        return new ReloadableContext(
                builder.build(),
                boringSsl && hasBoringSsl(options.protocols()) ? withoutResumption(builder) : null,
                verifier,
                chain,
                Expiry.ofChain(options.files().certificate(), chain));
    }

    /** These are no error, because a member must start with the files with which etcd starts. */
    private static void warnOfIgnoredBlocks(TlsFiles files, FileContents contents) throws IOException {
        for (var file : List.of(files.certificate(), files.authorities())) {
            Pem.ignored(contents.of(file))
                    .ifPresent(reason -> LoggerFactory.getLogger(ReloadableContext.class)
                            .atWarn()
                            .addKeyValue("path", file)
                            .addKeyValue("error", reason)
                            .log("ignoring a certificate in a PEM file"));
        }
    }

    /** BoringSSL would resume a session although {@link PeerVerifier} has invalidated it, and verify nothing. */
    private static SslContext withoutResumption(SslContextBuilder client) throws IOException {
        var context = client.sslProvider(SslProvider.OPENSSL).build();
        ((OpenSslSessionContext) context.sessionContext()).setSessionCacheEnabled(false);
        return context;
    }

    /** Returns whether BoringSSL is installed, and has all configured cipher suites. */
    private static boolean hasBoringSsl(TlsProtocols protocols) {
        return OpenSsl.isAvailable()
                && protocols.cipherSuites().stream()
                        .allMatch(suite -> OpenSsl.isCipherSuiteAvailable(TlsProtocols.standardName(suite)));
    }

    private static void finish(SslContextBuilder builder, TlsProtocols protocols, List<String> applicationProtocols) {
        builder.protocols(protocols.versions()).sessionTimeout(SESSION_SECONDS);
        builder.ciphers(protocols.suites(), SupportedCipherSuiteFilter.INSTANCE);
        if (!applicationProtocols.isEmpty()) {
            builder.applicationProtocolConfig(new ApplicationProtocolConfig(
                    Protocol.ALPN,
                    SelectorFailureBehavior.NO_ADVERTISE,
                    SelectedListenerFailureBehavior.ACCEPT,
                    applicationProtocols));
        }
    }
}
