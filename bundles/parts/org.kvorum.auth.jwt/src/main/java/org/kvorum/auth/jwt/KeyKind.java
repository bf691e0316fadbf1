// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.crypto.opts.AllowWeakRSAKey;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.RSAKey;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAPublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.kvorum.tls.Pem;

/** The kinds of keys that sign tokens. */
enum KeyKind {
    SECRET,
    RSA,
    EC,
    ED;

    /** A shorter secret gives the same hash if zeros are appended, which the library needs. */
    private static final int SECRET_BYTES_MIN = 64;

    /**
     * A key.
     *
     * @param id its id in a set of keys, or an empty string
     * @param signing the private or secret part, if it is known
     */
    record Pair(String id, @Nullable Key signing, Key verifying) {}

    static KeyKind of(JWSAlgorithm algorithm) {
        if (JWSAlgorithm.Family.HMAC_SHA.contains(algorithm)) {
            return SECRET;
        }
        if (JWSAlgorithm.Family.RSA.contains(algorithm)) {
            return RSA;
        }
        return JWSAlgorithm.Family.EC.contains(algorithm) ? EC : ED;
    }

    /** Reads a key from the content of a file. */
    Pair pair(byte[] file, boolean isPrivate) throws GeneralSecurityException {
        if (this == SECRET) {
            return secret("", file);
        }
        if (!isPrivate) {
            return new Pair("", null, checked(Pem.publicKey(file)));
        }
        var pair = Pem.keyPair(file);
        return new Pair("", checked(pair.getPrivate()), pair.getPublic());
    }

    private <K extends Key> K checked(K key) throws KeyException {
        boolean fits = switch (this) {
            case SECRET -> true;
            case RSA -> key instanceof java.security.interfaces.RSAKey;
            case EC -> key instanceof java.security.interfaces.ECKey;
            case ED -> key instanceof EdECKey;
        };
        if (!fits) {
            throw new KeyException(
                    "auth: the sign method requires a key for " + this + ", not for " + key.getAlgorithm());
        }
        return key;
    }

    /** Returns the keys of this kind. */
    List<Pair> pairs(JWKSet set) throws GeneralSecurityException {
        var pairs = new ArrayList<Pair>();
        try {
            for (var key : set.getKeys()) {
                var pair = pair(key.getKeyID() == null ? "" : key.getKeyID(), key);
                if (pair != null) {
                    pairs.add(pair);
                }
            }
        } catch (JOSEException e) {
            throw new KeyException("auth: " + e.getMessage(), e);
        }
        return pairs;
    }

    /** Returns a key of a set, or {@code null} if it is of another kind. */
    private @Nullable Pair pair(String id, JWK key) throws JOSEException, GeneralSecurityException {
        return switch (this) {
            case SECRET -> key instanceof OctetSequenceKey octets ? secret(id, octets.toByteArray()) : null;
            case RSA -> key instanceof RSAKey rsa ? new Pair(id, rsa.toPrivateKey(), rsa.toRSAPublicKey()) : null;
            case EC -> key instanceof ECKey ec ? new Pair(id, ec.toPrivateKey(), ec.toECPublicKey()) : null;
            case ED -> key instanceof OctetKeyPair pair ? Ed25519.pair(id, pair) : null;
        };
    }

    private static Pair secret(String id, byte[] secret) {
        var key = new SecretKeySpec(Arrays.copyOf(secret, Math.max(SECRET_BYTES_MIN, secret.length)), "HMAC");
        return new Pair(id, key, key);
    }

    JWSSigner signer(Key key) throws JOSEException {
        return switch (this) {
            case SECRET -> new MACSigner(key.getEncoded());
            case RSA -> new RSASSASigner((PrivateKey) key, Set.of(AllowWeakRSAKey.getInstance()));
            case EC -> new ECDSASigner((ECPrivateKey) key);
            case ED -> new Ed25519.Signer((PrivateKey) key);
        };
    }

    JWSVerifier verifier(Key key) throws JOSEException {
        return switch (this) {
            case SECRET -> new MACVerifier(key.getEncoded());
            case RSA -> new RSASSAVerifier((RSAPublicKey) key);
            case EC -> new ECDSAVerifier((ECPublicKey) key);
            case ED -> new Ed25519.Verifier((PublicKey) key);
        };
    }
}
