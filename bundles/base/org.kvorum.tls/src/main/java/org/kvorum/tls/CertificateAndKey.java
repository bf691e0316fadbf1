// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.util.List;

/** A certificate with its intermediate ones, and the private key. */
record CertificateAndKey(PrivateKey key, List<X509Certificate> chain) {
    private static final byte[] SAMPLE = {1, 2, 3, 4};

    static final String UNSUITABLE_KEY =
            "a key that is not supported for TLS: use RSA with at least 1024 bits, P-256, P-384, P-521" + " or Ed25519";

    /** Reads the certificate and the key, and checks that they belong together. */
    static CertificateAndKey of(TlsFiles files, FileContents contents) throws IOException, GeneralSecurityException {
        if (files.certificate().isEmpty() || files.key().isEmpty()) {
            throw new IOException("KeyFile and CertFile must both be present[key: " + files.key() + ", cert: "
                    + files.certificate() + "]");
        }
        var file = files.key();
        CertificateAndKey identity;
        try {
            var key = Pem.key(contents.of(file));
            file = files.certificate();
            identity = new CertificateAndKey(key, Pem.certificates(contents.of(file)));
        } catch (GeneralSecurityException e) {
            throw new GeneralSecurityException(file + ": " + e.getMessage(), e);
        }
        if (!KeyConverter.suitsTls(identity.chain.get(0).getPublicKey())) {
            throw new IOException("tls: " + files.certificate() + " has " + UNSUITABLE_KEY);
        }
        if (!identity.matches()) {
            throw new KeyException("tls: private key does not match public key"
                    + Pem.ignored(contents.of(file))
                            .map(reason -> " (" + files.certificate() + ": " + reason + ")")
                            .orElse(""));
        }
        return identity;
    }

    /** Returns whether BoringSSL can serve with it. It parses the key itself, and needs both factors of an RSA key. */
    boolean suitsBoringSsl() throws CertificateException {
        return Certificate.of(chain.get(0)).suitsBoringSsl()
                && (key instanceof RSAPrivateCrtKey || key instanceof ECPrivateKey);
    }

    private boolean matches() throws GeneralSecurityException {
        var owner = chain.get(0).getPublicKey();
        if (!owner.getAlgorithm().equals(key.getAlgorithm())) {
            return false;
        }
        var signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> key.getAlgorithm();
                });
        signature.initSign(key);
        signature.update(SAMPLE);
        var signed = signature.sign();
        signature.initVerify(owner);
        signature.update(SAMPLE);
        return signature.verify(signed);
    }
}
