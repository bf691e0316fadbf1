// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.security.cert.CertificateException;
import java.util.LinkedHashSet;
import java.util.Set;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/** The addresses whose clients get the JDK, because BoringSSL may have failed on their keys. Thread-safe. */
final class JdkFallback {
    private static final int ADDRESSES_MAX = 1024;

    /** The oldest comes first. */
    private final Set<String> addresses = new LinkedHashSet<>();

    synchronized boolean contains(String address) {
        return addresses.contains(address);
    }

    /**
     * Notes a failed handshake. A rejection by the rules does not count, because it is the same with both providers.
     */
    synchronized void failed(String address, Throwable failure) {
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateRejectedException) {
                return;
            }
        }
        if (addresses.add(address) && addresses.size() > ADDRESSES_MAX) {
            addresses.remove(addresses.iterator().next());
        }
    }

    /** Notes a successful handshake. The address gets BoringSSL again if its client did not need the JDK. */
    synchronized void succeeded(String address, SSLSession session) throws SSLException, CertificateException {
        if (addresses.contains(address)
                && Certificate.parse(session.getPeerCertificates()[0].getEncoded())
                        .suitsBoringSsl()) {
            forget(address);
        }
    }

    synchronized void forget(String address) {
        addresses.remove(address);
    }
}
