// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/**
 * The other side of a handshake. It presents any bytes as its certificates, accepts everything, and reports what
 * happens to it.
 */
final class Probe {
    static final String ACCEPTED = "ok";

    /** The connection has ended without an alert. */
    static final String CLOSED = "closed";

    private static final Pattern ALERT = Pattern.compile("Received fatal alert: (\\w+)");
    private static final int TIMEOUT_MILLIS = 120_000;

    private final SSLContext context;

    Probe(List<Draft> sent) throws GeneralSecurityException {
        System.setProperty("kvorum.standalone", "true");
        CertificateReading.install();
        context = SSLContext.getInstance("TLS");
        KeyManager[] keys = {};
        if (!sent.isEmpty()) {
            var wellFormed = Certificate.parse(
                    FileCases.ROOT.leaf().key(sent.get(0).keyKind()).encoded());
            var chain = sent.stream().<X509Certificate>map(draft -> new PlainCertificate(draft.encoded(), wellFormed));
            keys = new KeyManager[] {
                new SingleKeyManager(new CertificateAndKey(sent.get(0).keys().getPrivate(), chain.toList()))
            };
        }
        context.init(keys, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
    }

    /**
     * Connects to a server and sends a request.
     *
     * @param suites the cipher suites to offer; none for the usual ones
     */
    String call(int port, String version, String... suites) throws IOException {
        try (var plain = new Listening()) {
            plain.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            plain.setTcpNoDelay(true);
            var socket = (SSLSocket) context.getSocketFactory().createSocket(plain, "127.0.0.1", port, true);
            socket.setEnabledProtocols(new String[] {version});
            if (suites.length > 0) {
                socket.setEnabledCipherSuites(suites);
            }
            return outcome(socket, "GET /version HTTP/1.0\r\n\r\n");
        }
    }

    /** Serves a handshake, which a client completes only if it accepts the certificate. */
    String respond(Socket plain) throws IOException {
        try (plain) {
            plain.setTcpNoDelay(true);
            var socket = (SSLSocket) context.getSocketFactory().createSocket(plain, null, true);
            return outcome(socket, "");
        }
    }

    private static String outcome(SSLSocket socket, String request) throws IOException {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        try {
            socket.startHandshake();
            if (request.isEmpty()) {
                return ACCEPTED;
            }
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().read() < 0 ? CLOSED : ACCEPTED;
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException e) {
            var alert = ALERT.matcher(String.valueOf(e.getMessage()));
            return alert.find() ? alert.group(1) : CLOSED;
        }
    }

    /**
     * A socket that ignores failed writes, so that its user goes on to read the alert that the other side has sent
     * before closing.
     */
    static final class Listening extends Socket {
        @Override
        public OutputStream getOutputStream() throws IOException {
            var out = super.getOutputStream();
            return new OutputStream() {
                @Override
                public void write(int value) {
                    write(new byte[] {(byte) value}, 0, 1);
                }

                @Override
                public void write(byte[] bytes, int offset, int length) {
                    try {
                        out.write(bytes, offset, length);
                    } catch (IOException closed) {
                        // the next read shows the reason
                    }
                }
            };
        }
    }

    /** Returns a port on which connections are accepted as {@link Listening} sockets. */
    static ServerSocket listen() throws IOException {
        var server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress()) {
            @Override
            public Socket accept() throws IOException {
                var socket = new Listening();
                implAccept(socket);
                return socket;
            }
        };
        server.setSoTimeout(TIMEOUT_MILLIS);
        return server;
    }
}
