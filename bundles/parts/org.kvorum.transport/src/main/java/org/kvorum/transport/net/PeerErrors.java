// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import io.netty.channel.ChannelException;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.handler.timeout.ReadTimeoutException;
import java.io.IOException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import javax.net.ssl.SSLException;
import org.kvorum.api.transport.PeerUnavailableException;
import org.kvorum.concurrent.Failover;
import org.kvorum.concurrent.Futures;
import org.kvorum.text.ErrorText;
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
            } else if (Failover.isRefusal(cause)) {
                return dial + ": connect: connection refused";
            }
        }
        return ErrorText.of(first);
    }

    /** Returns what a request without a response shows about the peer. A failure of this process shows nothing. */
    static PeerUnavailableException.Kind kind(Throwable failure) {
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ChannelException || cause instanceof SslHandshakeTimeoutException) {
                break;
            } else if (Failover.isRefusal(cause)) {
                return PeerUnavailableException.Kind.REFUSED;
            } else if (cause instanceof IOException) {
                return PeerUnavailableException.Kind.UNREACHABLE;
            }
        }
        return PeerUnavailableException.Kind.UNKNOWN;
    }
}
