// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertPath;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateFactorySpi;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets the JDK's handshakes receive certificates that only Go can parse, such as those without a subject. The handshake
 * parses them before any trust manager sees them, with the first provider of the process; so this must be that
 * provider. It passes every call on to the next one, and steps in only after that one has rejected a certificate in a
 * handshake. The JDK's own trust managers still reject such a certificate.
 */
@SuppressWarnings("serial") // never serialized
final class CertificateReading extends Provider {
    private static final String NAME = "KvorumCertificates";
    private static final String TYPE = "CertificateFactory";
    private static final String X509 = "X.509";

    private CertificateReading(Provider next) {
        super(NAME, "1", "X.509 certificates that Go accepts, in handshakes");
        putService(new Service(this, TYPE, X509, Factory.class.getName(), null, null) {
            @Override
            public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
                try {
                    return new Factory(CertificateFactory.getInstance(X509, next));
                } catch (CertificateException e) {
                    throw new NoSuchAlgorithmException(e);
                }
            }
        });
    }

    /** Adds the provider, or replaces that of an earlier version of this bundle. Not in the JVM of an application. */
    static synchronized void install() throws CertificateException {
        if (Boolean.getBoolean("kvorum.standalone") && !(Security.getProvider(NAME) instanceof CertificateReading)) {
            Security.removeProvider(NAME);
            Security.insertProviderAt(
                    new CertificateReading(CertificateFactory.getInstance(X509).getProvider()), 1);
        }
    }

    /** Reads a certificate that Go or the JDK can parse. */
    static X509Certificate read(byte[] der) throws CertificateException {
        try {
            return Certificate.parse(der).forRuntime();
        } catch (CertificateException notForGo) {
            return Der.read(String.valueOf(notForGo.getMessage()), () -> (X509Certificate)
                    CertificateFactory.getInstance(X509).generateCertificate(new ByteArrayInputStream(der)));
        }
    }

    private static final class Factory extends CertificateFactorySpi {
        private final CertificateFactory next;

        Factory(CertificateFactory next) {
            this.next = next;
        }

        @Override
        public java.security.cert.Certificate engineGenerateCertificate(InputStream in) throws CertificateException {
            if (!(in instanceof ByteArrayInputStream bytes)) {
                return next.generateCertificate(in);
            }
            try {
                return next.generateCertificate(bytes);
            } catch (CertificateException refused) {
                if (!isInHandshake()) {
                    throw refused;
                }
                // A handshake has one stream for each certificate.
                bytes.reset();
                return Certificate.parse(bytes.readAllBytes()).forRuntime();
            }
        }

        private static boolean isInHandshake() {
            return StackWalker.getInstance()
                    .walk(frames -> frames.limit(6)
                            .anyMatch(frame -> frame.getClassName().startsWith("sun.security.ssl.CertificateMessage")));
        }

        @Override
        public Collection<? extends java.security.cert.Certificate> engineGenerateCertificates(InputStream in)
                throws CertificateException {
            return next.generateCertificates(in);
        }

        @Override
        public CertPath engineGenerateCertPath(InputStream in) throws CertificateException {
            return next.generateCertPath(in);
        }

        @Override
        public CertPath engineGenerateCertPath(InputStream in, String encoding) throws CertificateException {
            return next.generateCertPath(in, encoding);
        }

        @Override
        public CertPath engineGenerateCertPath(List<? extends java.security.cert.Certificate> path)
                throws CertificateException {
            return next.generateCertPath(path);
        }

        @Override
        public Iterator<String> engineGetCertPathEncodings() {
            return next.getCertPathEncodings();
        }

        @Override
        public CRL engineGenerateCRL(InputStream in) throws CRLException {
            return next.generateCRL(in);
        }

        @Override
        public Collection<? extends CRL> engineGenerateCRLs(InputStream in) throws CRLException {
            return next.generateCRLs(in);
        }
    }
}
