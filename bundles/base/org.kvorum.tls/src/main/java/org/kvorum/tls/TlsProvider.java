// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

/**
 * Selects the TLS implementation for a server. The JDK is used in any case if BoringSSL is not installed, or cannot use
 * the server's certificate.
 */
public enum TlsProvider {
    /**
     * BoringSSL, unless clients send certificates: it rejects some that etcd accepts, and shows that only in the middle
     * of the handshake.
     */
    AUTO,

    /**
     * BoringSSL, which needs half of the processor time. A client with a P-521 or Ed25519 key, or without the key usage
     * for signatures, fails once; the next connections from its address get the JDK.
     */
    BORINGSSL,

    /** Always the JDK. */
    JDK
}
