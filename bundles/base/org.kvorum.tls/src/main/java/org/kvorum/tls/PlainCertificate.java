// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.math.BigInteger;
import java.security.Principal;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Date;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Gives the TLS providers a certificate that the JDK may be unable to parse. They need its bytes, its key and its
 * names; it has no access to extensions.
 */
@SuppressWarnings("serial") // the superclass serializes the encoded form
final class PlainCertificate extends X509Certificate {
    private final byte[] encoded;
    private final Certificate content;

    /** Kept, because each handshake asks for those of all CAs. */
    private volatile @Nullable X500Principal subject;

    PlainCertificate(byte[] encoded, Certificate content) {
        this.encoded = encoded;
        this.content = content;
    }

    @Override
    public byte[] getEncoded() {
        return encoded.clone();
    }

    @Override
    public @Nullable PublicKey getPublicKey() {
        return content.key();
    }

    @Override
    public X500Principal getSubjectX500Principal() {
        var known = subject;
        if (known == null) {
            known = content.subject().principal();
            subject = known;
        }
        return known;
    }

    @Override
    public X500Principal getIssuerX500Principal() {
        return content.issuer().principal();
    }

    @Override
    @SuppressWarnings({"deprecation", "JavaUtilDate"}) // the superclass demands it
    public Principal getSubjectDN() {
        return getSubjectX500Principal();
    }

    @Override
    @SuppressWarnings({"deprecation", "JavaUtilDate"}) // the superclass demands it
    public Principal getIssuerDN() {
        return getIssuerX500Principal();
    }

    @Override
    public int getVersion() {
        return content.version();
    }

    @Override
    public BigInteger getSerialNumber() {
        return content.serial();
    }

    @Override
    @SuppressWarnings({"deprecation", "JavaUtilDate"}) // the superclass demands it
    public Date getNotBefore() {
        return Date.from(content.notBefore());
    }

    @Override
    @SuppressWarnings({"deprecation", "JavaUtilDate"}) // the superclass demands it
    public Date getNotAfter() {
        return Date.from(content.notAfter());
    }

    @Override
    public byte[] getTBSCertificate() {
        return content.signature().signed();
    }

    @Override
    public byte[] getSignature() {
        return content.signature().value();
    }

    @Override
    public String getSigAlgName() {
        return content.signature().name();
    }

    @Override
    public String getSigAlgOID() {
        return content.signature().oid();
    }

    @Override
    public int getBasicConstraints() {
        return content.extensions().isAuthority() ? content.extensions().pathLength() : -1;
    }

    @Override
    public boolean hasUnsupportedCriticalExtension() {
        return !content.extensions().unknownCritical().isEmpty();
    }

    @Override
    public void verify(PublicKey key) throws CertificateException {
        content.signature().verify(key);
    }

    @Override
    public void verify(PublicKey key, String provider) throws CertificateException {
        verify(key);
    }

    @Override
    public String toString() {
        return "certificate of " + getSubjectX500Principal();
    }

    @Override
    public void checkValidity() {
        throw unsupported();
    }

    @Override
    public void checkValidity(Date date) {
        throw unsupported();
    }

    @Override
    public byte[] getSigAlgParams() {
        throw unsupported();
    }

    @Override
    public boolean[] getIssuerUniqueID() {
        throw unsupported();
    }

    @Override
    public boolean[] getSubjectUniqueID() {
        throw unsupported();
    }

    @Override
    public boolean[] getKeyUsage() {
        throw unsupported();
    }

    @Override
    public Set<String> getCriticalExtensionOIDs() {
        throw unsupported();
    }

    @Override
    public Set<String> getNonCriticalExtensionOIDs() {
        throw unsupported();
    }

    @Override
    public byte[] getExtensionValue(String oid) {
        throw unsupported();
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException("this certificate is only for handshakes; parse its encoded form");
    }
}
