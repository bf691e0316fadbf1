// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * TLS for the blocking sockets of a client. Needs no Netty. After a file has changed, the next handshake uses the new
 * content. Thread-safe.
 */
public final class SocketTls {
    private final ClientTlsOptions options;
    private final Contexts contexts;

    @FunctionalInterface
    private interface Contexts {
        SSLContext current() throws IOException;
    }

    private SocketTls(ClientTlsOptions options, Contexts contexts) {
        this.options = options;
        this.contexts = contexts;
    }

    /**
     * Reads the files, for a program of Kvorum. As in Go, the default CAs are those of the operating system. With the
     * system property {@code kvorum.standalone}, adds a security provider to the JVM, so that handshakes accept all
     * certificates that Go can parse.
     *
     * @throws IOException if a file is missing or not valid
     */
    public SocketTls(ClientTlsOptions options, InstantSource clock) throws IOException {
        this(options, reloading(options, clock, files -> {
            CertificateReading.install();
            return context(keys(options, files), trust(options, files, clock));
        }));
    }

    /**
     * Reads the files and stores, for a library. It does not change the state of the JVM. Without any file or store,
     * the JVM's default context is used.
     *
     * @param keys the client certificate, if the options have none
     * @param trustStore the CAs, if the options have none; {@code null} for the JVM's trust store
     * @throws IOException if a file is missing, or if a file or store is not valid
     */
    public static SocketTls forApplication(
            ClientTlsOptions options, List<KeyManager> keys, @Nullable KeyStore trustStore, InstantSource clock)
            throws IOException {
        if (options.files().equals(TlsFiles.NONE) && keys.isEmpty() && trustStore == null) {
            return new SocketTls(options, SocketTls::defaultContext);
        }
        return new SocketTls(
                options,
                reloading(
                        options,
                        clock,
                        files -> context(
                                keys.isEmpty() ? keys(options, files) : keys,
                                options.files().authorities().isEmpty()
                                        ? trust(trustStore)
                                        : trust(options, files, clock))));
    }

    /** Uses a context of the application instead of the files of the options. Verifies host names as HTTPS does. */
    public static SocketTls forApplication(ClientTlsOptions options, SSLContext context) {
        return new SocketTls(options, () -> context);
    }

    private static SSLContext defaultContext() throws IOException {
        try {
            return SSLContext.getDefault();
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot create the JVM's default SSLContext: " + e.getMessage(), e);
        }
    }

    private static Contexts reloading(ClientTlsOptions options, InstantSource clock, FileBacked.Maker<SSLContext> maker)
            throws IOException {
        return new FileBacked<>(
                options.files().names(),
                maker,
                clock,
                error -> error.ifPresent(text -> System.getLogger(SocketTls.class.getName())
                        .log(System.Logger.Level.ERROR, FileBacked.INVALID + ": " + text)))::current;
    }

    private static List<KeyManager> keys(ClientTlsOptions options, FileContents contents)
            throws IOException, GeneralSecurityException {
        return options.files().isAnonymous()
                ? List.of()
                : List.of(new SingleKeyManager(CertificateAndKey.of(options.files(), contents)));
    }

    private static TrustManager[] trust(ClientTlsOptions options, FileContents contents, InstantSource clock)
            throws IOException, GeneralSecurityException {
        return new TrustManager[] {
            options.acceptsAll()
                    ? new PeerVerifier.None(contents, clock)
                    : new PeerVerifier(options.files(), contents, options.check(), clock)
        };
    }

    private static TrustManager[] trust(@Nullable KeyStore store) throws GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    private static SSLContext context(List<KeyManager> keys, TrustManager[] trust) throws GeneralSecurityException {
        var context = SSLContext.getInstance("TLS");
        context.init(keys.toArray(KeyManager[]::new), trust, null);
        return context;
    }

    /**
     * Makes the handshake on a connected socket. Blocks until it is done, or until the socket is closed.
     *
     * @param host the host that the socket is connected to
     * @param protocols the protocols for ALPN, such as {@code h2}
     * @return the socket for decrypted data
     * @throws IOException if the handshake fails; see {@link #reason}
     */
    public Socket handshake(Socket socket, String host, String... protocols) throws IOException {
        var name = options.serverName().isEmpty() ? host : options.serverName();
        var transport = SessionResumption.transport(!options.acceptsAll(), socket);
        var secure = (SSLSocket)
                contexts.current().getSocketFactory().createSocket(transport, name, transport.getPort(), true);
        var supported = List.of(secure.getSupportedCipherSuites());
        var parameters = secure.getSSLParameters();
        parameters.setProtocols(options.protocols().versions().toArray(String[]::new));
        parameters.setCipherSuites(options.protocols().suites().stream()
                .filter(supported::contains)
                .toArray(String[]::new));
        // for the JDK's trust managers; ours always verifies the name
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        parameters.setApplicationProtocols(protocols);
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
    }

    /** Returns why a connection with TLS has failed, with Go's error message. */
    public static String reason(IOException failure) {
        return HandshakeErrors.text(failure);
    }
}
