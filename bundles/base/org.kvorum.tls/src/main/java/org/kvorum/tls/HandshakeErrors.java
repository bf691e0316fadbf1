// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Describes failed handshakes with Go's error messages, which operators search for in the log. */
final class HandshakeErrors {
    static final String PLAIN = "tls: first record does not look like a TLS handshake";
    private static final String NO_CERTIFICATE = "tls: client didn't provide a certificate";

    /** The alert of the other side, as reported by the JDK or BoringSSL. */
    private static final Pattern ALERT = Pattern.compile("(?:Received fatal alert: |:(?:SSLV3|TLSV1)_ALERT_)(\\w+)");

    private static final Pattern BORING_SSL = Pattern.compile("OPENSSL_internal:(\\w+)");

    /** Alerts whose name in Go is not just the one of the standard. */
    private static final Map<String, String> ALERTS = Map.of(
            "certificate_revoked", "revoked certificate",
            "certificate_expired", "expired certificate",
            // The JDK sends it where Go sends bad_certificate, and scripts search for that text.
            "certificate_unknown", "bad certificate",
            "unknown_ca", "unknown certificate authority",
            "protocol_version", "protocol version not supported");

    /** Parts of the messages of the JDK, BoringSSL and Netty. No message has two of them. */
    private static final Map<String, String> MESSAGES = Map.of(
            "Empty client certificate chain", NO_CERTIFICATE,
            "PEER_DID_NOT_RETURN_A_CERTIFICATE", NO_CERTIFICATE,
            "closed while SSL/TLS handshake", "EOF",
            "Connection reset", "read: connection reset by peer",
            "NO_COMMON_SIGNATURE_ALGORITHMS", "tls: peer doesn't support any of the certificate's signature algorithms",
            "not an SSL/TLS record", PLAIN,
            "handshake timed out", "net/http: TLS handshake timeout");

    private HandshakeErrors() {}

    static String text(Throwable failure) {
        var rejection = CertificateRejectedException.in(failure);
        if (rejection != null) {
            return String.valueOf(rejection.getMessage());
        }
        Throwable last = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            last = cause;
        }
        var message = String.valueOf(last.getMessage());
        var alert = ALERT.matcher(message);
        if (alert.find()) {
            var name = alert.group(1).toLowerCase(Locale.ROOT);
            return "remote error: tls: " + ALERTS.getOrDefault(name, name.replace('_', ' '));
        }
        if (last instanceof ClosedChannelException) {
            return "EOF";
        }
        for (var known : MESSAGES.entrySet()) {
            if (message.contains(known.getKey())) {
                return known.getValue();
            }
        }
        var reason = BORING_SSL.matcher(message);
        if (reason.find()) {
            return "tls: " + reason.group(1).toLowerCase(Locale.ROOT).replace('_', ' ');
        }
        // Netty's native transport begins with the system call and the number of the error.
        return last.getMessage() == null
                ? last.toString()
                : message.replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "");
    }

    static String address(SocketAddress address) {
        if (address instanceof InetSocketAddress inet && inet.getAddress() != null) {
            var host = IpAddresses.text(inet.getAddress().getAddress());
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + inet.getPort();
        }
        return String.valueOf(address);
    }
}
