// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.pkcs.RSASSAPSSparams;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.jspecify.annotations.Nullable;

/**
 * The signature of a certificate. The algorithms are those that Go accepts: none with SHA-1, SHA-224, SHA-3, MD5, DSA
 * or Ed448.
 */
final class CertificateSignature {
    private static final String PSS = "RSASSA-PSS";
    private static final String ED25519 = "Ed25519";
    private static final String MGF1 = "1.2.840.113549.1.1.8";
    private static final Map<String, String> ALGORITHMS = Map.of(
            "1.2.840.113549.1.1.10", PSS,
            "1.2.840.113549.1.1.11", "SHA256withRSA",
            "1.2.840.113549.1.1.12", "SHA384withRSA",
            "1.2.840.113549.1.1.13", "SHA512withRSA",
            "1.2.840.10045.4.3.2", "SHA256withECDSA",
            "1.2.840.10045.4.3.3", "SHA384withECDSA",
            "1.2.840.10045.4.3.4", "SHA512withECDSA",
            "1.3.101.112", ED25519);
    private static final Map<String, Integer> HASH_BITS =
            Map.of("2.16.840.1.101.3.4.2.1", 256, "2.16.840.1.101.3.4.2.2", 384, "2.16.840.1.101.3.4.2.3", 512);

    private final byte[] signed;
    private final AlgorithmIdentifier algorithm;
    private final byte[] value;

    /** Takes the three parts of a certificate. */
    CertificateSignature(List<ASN1Encodable> parts) throws IOException {
        signed = Der.bytes(parts.get(0));
        algorithm = AlgorithmIdentifier.getInstance(parts.get(1));
        var bits = ASN1BitString.getInstance(parts.get(2));
        // As in Go, a signature with unused bits is parsed, but does not verify.
        value = bits.getPadBits() == 0 ? bits.getBytes() : new byte[0];
    }

    byte[] signed() {
        return signed.clone();
    }

    byte[] value() {
        return value.clone();
    }

    String oid() {
        return algorithm.getAlgorithm().getId();
    }

    /** Returns the JDK's name of the algorithm, or its number if it is not accepted. */
    String name() {
        return ALGORITHMS.getOrDefault(oid(), oid());
    }

    /** Checks that the owner of a key has made the signature. */
    void verify(@Nullable PublicKey key) throws CertificateException {
        var _ = Der.read("the signature is not accepted", () -> {
            Der.require(
                    ALGORITHMS.containsKey(oid()),
                    "its algorithm " + oid() + " is insecure or unknown; sign with SHA-256, SHA-384 or SHA-512");
            Der.require(KeyConverter.isSound(key), "the CA's key is too short, or of an unknown type");
            Der.require(!name().equals(ED25519) || algorithm.getParameters() == null, "Ed25519 has no parameters");
            var verifier = Signature.getInstance(name());
            if (name().equals(PSS)) {
                verifier.setParameter(pss());
            }
            verifier.initVerify(key);
            verifier.update(signed);
            Der.require(verifier.verify(value), "it was not made with the CA's key");
            return true;
        });
    }

    private PSSParameterSpec pss() throws IOException {
        var parameters = RSASSAPSSparams.getInstance(algorithm.getParameters());
        Der.require(parameters != null, "RSA-PSS needs parameters");
        var hash = parameters.getHashAlgorithm().getAlgorithm();
        var mask = parameters.getMaskGenAlgorithm();
        int bits = HASH_BITS.getOrDefault(hash.getId(), 0);
        Der.require(
                bits > 0
                        && mask.getAlgorithm().getId().equals(MGF1)
                        && AlgorithmIdentifier.getInstance(mask.getParameters())
                                .getAlgorithm()
                                .equals(hash)
                        && parameters.getSaltLength().intValueExact() == bits / Byte.SIZE
                        && parameters.getTrailerField().equals(BigInteger.ONE),
                "RSA-PSS needs SHA-256, SHA-384 or SHA-512, also for the mask, and a salt as long as the hash");
        return new PSSParameterSpec("SHA-" + bits, "MGF1", new MGF1ParameterSpec("SHA-" + bits), bits / Byte.SIZE, 1);
    }
}
