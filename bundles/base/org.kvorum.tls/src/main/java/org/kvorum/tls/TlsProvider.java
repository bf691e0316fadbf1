// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

/**
 * Selects the TLS implementation. The JDK is used in any case if BoringSSL is not installed, or cannot use the own
 * certificate.
 */
public enum TlsProvider {
    /**
     * BoringSSL where the certificate of the other side is not needed, or is known to be supported. BoringSSL rejects
     * some that etcd accepts.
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
