// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/**
 * TLS for the blocking sockets of a client. Needs no Netty. After a file has changed, the next handshake uses the new
 * content. Thread-safe.
 */
public final class SocketTls {
    private final ClientTlsOptions options;
    private final FileBacked<SSLContext> contexts;

    /**
     * Reads the files.
     *
     * @throws IOException if a file is missing or not valid
     */
    public SocketTls(ClientTlsOptions options, InstantSource clock) throws IOException {
        this.options = options;
        this.contexts = new FileBacked<>(options.files().names(), files -> context(options, files, clock), clock);
    }

    private static SSLContext context(ClientTlsOptions options, FileContents contents, InstantSource clock)
            throws IOException, GeneralSecurityException {
        var trust = options.acceptsAll()
                ? new PeerVerifier.None(contents, clock)
                : new PeerVerifier(options.files(), contents, options.check(), clock);
        var keys = options.files().isAnonymous()
                ? new KeyManager[0]
                : new KeyManager[] {new SingleKeyManager(CertificateAndKey.of(options.files(), contents))};
        var context = SSLContext.getInstance("TLS");
        context.init(keys, new TrustManager[] {trust}, null);
        return context;
    }

    /**
     * Makes the handshake on a connected socket. Blocks until it is done, or until the socket is closed.
     *
     * @param host the host that the socket is connected to
     * @param protocol the protocol for ALPN, such as {@code h2}
     * @return the socket for decrypted data
     * @throws IOException if the handshake fails; see {@link #reason}
     */
    public Socket handshake(Socket socket, String host, String protocol) throws IOException {
        var name = options.serverName().isEmpty() ? host : options.serverName();
        var secure =
                (SSLSocket) contexts.current().getSocketFactory().createSocket(socket, name, socket.getPort(), true);
        var supported = List.of(secure.getSupportedCipherSuites());
        var parameters = secure.getSSLParameters();
        parameters.setProtocols(options.protocols().versions().toArray(String[]::new));
        parameters.setCipherSuites(options.protocols().suites().stream()
                .filter(supported::contains)
                .toArray(String[]::new));
        parameters.setApplicationProtocols(new String[] {protocol});
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
    }

    /** Returns why a connection with TLS has failed, with Go's error message. */
    public static String reason(IOException failure) {
        return HandshakeErrors.text(failure);
    }
}
