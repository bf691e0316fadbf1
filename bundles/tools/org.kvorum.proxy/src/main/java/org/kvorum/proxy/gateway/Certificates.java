// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.gateway;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.kvorum.tls.ClientTls;

/** Checks the certificates of endpoints before connections are forwarded to them. */
final class Certificates {
    private static final int TIMEOUT_MILLIS = 5_000;

    private final SSLSocketFactory sockets;

    /**
     * Reads the trusted CA certificates.
     *
     * @throws IOException if the file cannot be read
     * @throws GeneralSecurityException if it does not contain certificates
     */
    Certificates(Path authorities) throws IOException, GeneralSecurityException {
        var context = SSLContext.getInstance("TLS");
        context.init(
                null, new TrustManager[] {ClientTls.trusting(authorities.toString(), InstantSource.system())}, null);
        this.sockets = context.getSocketFactory();
    }

    /**
     * Connects to an endpoint with TLS.
     *
     * @throws IOException if the endpoint is not reachable, or its certificate is not valid for its name
     */
    void check(Target target) throws IOException {
        try (var socket = (SSLSocket) sockets.createSocket()) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(new InetSocketAddress(target.host(), target.port()), TIMEOUT_MILLIS);
            socket.startHandshake();
        }
    }
}
