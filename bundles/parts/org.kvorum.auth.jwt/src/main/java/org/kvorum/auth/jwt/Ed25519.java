// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.impl.EdDSAProvider;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.util.Base64URL;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Signatures by Ed25519 with the JDK; those of the library need another library. */
final class Ed25519 {
    private static final String NAME = "Ed25519";

    /** A SubjectPublicKeyInfo up to the 32 bytes of its key (RFC 8410). */
    private static final String PREFIX = "302a300506032b6570032100";

    private Ed25519() {}

    /** Converts a key of a set (RFC 8037). */
    static KeyKind.Pair pair(String id, OctetKeyPair pair) throws GeneralSecurityException {
        var factory = KeyFactory.getInstance(NAME);
        var hex = HexFormat.of();
        var secret = pair.getDecodedD();
        return new KeyKind.Pair(
                id,
                secret == null
                        ? null
                        : factory.generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, secret)),
                factory.generatePublic(
                        new X509EncodedKeySpec(hex.parseHex(PREFIX + hex.formatHex(pair.getDecodedX())))));
    }

    static final class Signer extends EdDSAProvider implements JWSSigner {
        private final PrivateKey key;

        Signer(PrivateKey key) {
            this.key = key;
        }

        @Override
        public Base64URL sign(JWSHeader header, byte[] input) throws JOSEException {
            try {
                var signature = Signature.getInstance(NAME);
                signature.initSign(key);
                signature.update(input);
                return Base64URL.encode(signature.sign());
            } catch (GeneralSecurityException e) {
                throw new JOSEException(e.getMessage(), e);
            }
        }
    }

    static final class Verifier extends EdDSAProvider implements JWSVerifier {
        private final PublicKey key;

        Verifier(PublicKey key) {
            this.key = key;
        }

        @Override
        public boolean verify(JWSHeader header, byte[] input, @Nullable Base64URL signed) {
            try {
                var signature = Signature.getInstance(NAME);
                signature.initVerify(key);
                signature.update(input);
                return signed != null && signature.verify(signed.decode());
            } catch (GeneralSecurityException e) {
                // A signature that is not valid in itself.
                return false;
            }
        }
    }
}
