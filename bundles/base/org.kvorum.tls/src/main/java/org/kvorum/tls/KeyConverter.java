// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.security.spec.RSAPrivateKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1Null;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.sec.SECNamedCurves;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.jspecify.annotations.Nullable;

/**
 * Converts keys to those of the JDK. It knows the same kinds as Go: RSA, ECDSA with the named curves of NIST, and
 * Ed25519.
 */
final class KeyConverter {
    private static final String RSA = "1.2.840.113549.1.1.1";
    private static final String EC = "1.2.840.10045.2.1";
    private static final String ED25519 = "1.3.101.112";

    /** P-224, P-256, P-384 and P-521. */
    private static final Set<String> CURVES =
            Set.of("1.3.132.0.33", "1.2.840.10045.3.1.7", "1.3.132.0.34", "1.3.132.0.35");

    private static final int RSA_BITS_MIN = 1024;
    private static final int RSA_BITS_MAX = 8192;
    private static final int P224_BITS = 224;

    private KeyConverter() {}

    /** A private key, and the computation of its public key, which TLS does not need. */
    record Secret(PrivateKey key, Der.Reader<PublicKey> publicKey) {}

    /**
     * Converts the key of a certificate. Returns {@code null} for another kind, which is an error only if the key is
     * needed.
     */
    static @Nullable PublicKey publicKey(ASN1Encodable encoded) throws IOException, GeneralSecurityException {
        var info = SubjectPublicKeyInfo.getInstance(encoded);
        var parameters = info.getAlgorithm().getParameters();
        var spec = new X509EncodedKeySpec(Der.bytes(encoded));
        return switch (info.getAlgorithm().getAlgorithm().getId()) {
            case RSA -> {
                Der.require(parameters instanceof ASN1Null, "the parameters of an RSA key must be NULL");
                yield rsa(Der.list(Der.first(info.getPublicKeyData().getBytes())));
            }
            case EC -> {
                var _ = curve(parameters);
                yield KeyFactory.getInstance("EC").generatePublic(spec);
            }
            case ED25519 -> {
                Der.require(parameters == null, "an Ed25519 key must not have parameters");
                yield KeyFactory.getInstance("EdDSA").generatePublic(spec);
            }
            default -> null;
        };
    }

    /** Converts a public key in the format of certificates, or of PKCS #1. */
    static PublicKey publicKeyOfFile(byte[] der) throws IOException, GeneralSecurityException {
        var value = Der.first(der);
        var key = Der.list(value).get(0) instanceof ASN1Integer ? rsa(Der.list(value)) : publicKey(value);
        if (key == null) {
            throw new IOException("it is not for RSA, ECDSA or Ed25519");
        }
        return key;
    }

    private static PublicKey rsa(List<ASN1Encodable> numbers) throws IOException, GeneralSecurityException {
        return KeyFactory.getInstance("RSA")
                .generatePublic(new RSAPublicKeySpec(positive(numbers.get(0)), positive(numbers.get(1))));
    }

    private static BigInteger positive(ASN1Encodable number) throws IOException {
        var value = ASN1Integer.getInstance(number).getValue();
        Der.require(value.signum() > 0, "a number of an RSA key is not positive");
        return value;
    }

    private static ASN1ObjectIdentifier curve(@Nullable ASN1Encodable parameters) throws IOException {
        if (parameters instanceof ASN1ObjectIdentifier name && CURVES.contains(name.getId())) {
            return name;
        }
        throw new IOException("the key does not name one of the curves P-224, P-256, P-384 and P-521");
    }

    /** Converts a private key. Its second element shows the format. */
    static Secret secret(byte[] der) throws IOException, GeneralSecurityException {
        var fields = Der.list(Der.first(der));
        if (fields.get(1) instanceof ASN1Integer) {
            return pkcs1(der);
        }
        if (fields.get(1) instanceof ASN1OctetString) {
            return sec1(der, null);
        }
        var algorithm = AlgorithmIdentifier.getInstance(fields.get(1));
        var content = ASN1OctetString.getInstance(fields.get(2)).getOctets();
        return switch (algorithm.getAlgorithm().getId()) {
            case RSA -> pkcs1(content);
            case EC -> sec1(content, algorithm.getParameters());
            case ED25519 -> {
                Der.require(algorithm.getParameters() == null, "an Ed25519 key must not have parameters");
                yield ed25519(ASN1OctetString.getInstance(Der.first(content)).getOctets());
            }
            default -> throw new IOException("it is not for RSA, ECDSA or Ed25519");
        };
    }

    private static Secret pkcs1(byte[] der) throws IOException, GeneralSecurityException {
        var value = Der.first(der);
        Der.require(Der.bytes(value).length == der.length, "it has trailing data");
        var fields = Der.list(value);
        Der.require(ASN1Integer.getInstance(fields.get(0)).intValueExact() <= 1, "its version is unknown");
        var n = new ArrayList<BigInteger>();
        for (var field : fields.subList(1, fields.size())) {
            if (field instanceof ASN1Integer) {
                n.add(positive(field));
            }
        }
        // The JDK can use the factors only if there are two, and all that is derived from them.
        var spec = fields.size() == 9
                ? new RSAPrivateCrtKeySpec(
                        n.get(0), n.get(1), n.get(2), n.get(3), n.get(4), n.get(5), n.get(6), n.get(7))
                : new RSAPrivateKeySpec(n.get(0), n.get(2));
        return new Secret(KeyFactory.getInstance("RSA").generatePrivate(spec), () -> rsa(fields.subList(1, 3)));
    }

    private static Secret sec1(byte[] der, @Nullable ASN1Encodable outerCurve)
            throws IOException, GeneralSecurityException {
        var fields = Der.list(Der.first(der));
        Der.require(ASN1Integer.getInstance(fields.get(0)).hasValue(1), "its version is unknown");
        var name = curve(
                !(outerCurve instanceof ASN1ObjectIdentifier) && fields.size() > 2 && Der.tag(fields.get(2)) == 0
                        ? ((ASN1TaggedObject) fields.get(2)).getExplicitBaseObject()
                        : outerCurve);
        var parameters = AlgorithmParameters.getInstance("EC");
        parameters.init(new ECGenParameterSpec(name.getId()));
        var curve = parameters.getParameterSpec(ECParameterSpec.class);
        var secret =
                new BigInteger(1, ASN1OctetString.getInstance(fields.get(1)).getOctets());
        Der.require(secret.signum() > 0 && secret.compareTo(curve.getOrder()) < 0, "it is not in its curve's range");
        var factory = KeyFactory.getInstance("EC");
        return new Secret(
                factory.generatePrivate(new ECPrivateKeySpec(secret, curve)),
                () -> factory.generatePublic(new ECPublicKeySpec(Derivation.point(name, secret), curve)));
    }

    private static Secret ed25519(byte[] seed) throws IOException, GeneralSecurityException {
        var key = KeyFactory.getInstance("EdDSA")
                .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, seed));
        return new Secret(key, () -> {
            var algorithm = new AlgorithmIdentifier(new ASN1ObjectIdentifier(ED25519));
            return publicKeyOfFile(new SubjectPublicKeyInfo(algorithm, Derivation.ed25519(seed)).getEncoded());
        });
    }

    /** Returns whether a key is so long that checking its signatures would cost too much. */
    static boolean isTooLong(@Nullable PublicKey key) {
        return key instanceof RSAPublicKey rsa && rsa.getModulus().bitLength() > RSA_BITS_MAX;
    }

    /** Returns whether signatures of a key count. */
    static boolean isSound(@Nullable PublicKey key) {
        return key instanceof RSAPublicKey rsa
                ? rsa.getModulus().bitLength() >= RSA_BITS_MIN
                        && rsa.getPublicExponent().bitLength() < Integer.SIZE
                : key != null;
    }

    /** Returns whether a key can sign a handshake. */
    static boolean suitsTls(@Nullable PublicKey key) {
        return isSound(key) && !(key instanceof ECPublicKey ec && bits(ec) == P224_BITS);
    }

    /** Returns whether BoringSSL, as Netty sets it up, makes and verifies signatures of such a key. */
    static boolean suitsBoringSsl(@Nullable PublicKey key) {
        return key instanceof RSAPublicKey || (key instanceof ECPublicKey ec && (bits(ec) == 256 || bits(ec) == 384));
    }

    private static int bits(ECPublicKey key) {
        return key.getParams().getCurve().getField().getFieldSize();
    }

    /** Its own class, so that the library's arithmetic is loaded only if it is needed. */
    private static final class Derivation {
        static ECPoint point(ASN1ObjectIdentifier curve, BigInteger secret) {
            var point = new FixedPointCombMultiplier()
                    .multiply(SECNamedCurves.getByOID(curve).getG(), secret)
                    .normalize();
            return new ECPoint(
                    point.getAffineXCoord().toBigInteger(),
                    point.getAffineYCoord().toBigInteger());
        }

        static byte[] ed25519(byte[] seed) {
            var point = new byte[Ed25519.PUBLIC_KEY_SIZE];
            Ed25519.generatePublicKey(seed, 0, point, 0);
            return point;
        }
    }
}
