// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.timeout.ReadTimeoutException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.Locale;
import javax.net.ssl.SSLException;
import org.kvorum.concurrent.Futures;
import org.kvorum.text.MemberUrl;
import org.kvorum.tls.SocketTls;

/** Describes failed connections to a peer with Go's error messages, which operators search for in the log. */
public final class PeerErrors {
    private PeerErrors() {}

    /** Returns why a connection to the URL has failed. */
    public static String text(MemberUrl url, Throwable failure) {
        var dial = url.unix() ? "dial unix " + url.host() : "dial tcp " + url.authority();
        var first = Futures.unwrap(failure);
        for (var cause = first; cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException handshake) {
                return SocketTls.reason(handshake);
            } else if (cause instanceof ConnectTimeoutException) {
                return dial + ": i/o timeout";
            } else if (cause instanceof ReadTimeoutException) {
                return "read tcp " + url.authority() + ": i/o timeout";
            } else if (cause instanceof NoRouteToHostException) {
                return dial + ": connect: no route to host";
            } else if (cause instanceof UnknownHostException) {
                return "dial tcp: lookup " + url.host() + ": no such host";
            } else if (cause instanceof ConnectException
                    && String.valueOf(cause.getMessage())
                            .toLowerCase(Locale.ROOT)
                            .contains("connection refused")) {
                return dial + ": connect: connection refused";
            }
        }
        return first.getMessage() == null ? first.toString() : first.getMessage();
    }
}
