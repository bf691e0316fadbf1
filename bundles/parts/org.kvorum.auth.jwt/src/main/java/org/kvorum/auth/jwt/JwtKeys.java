// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The keys for one algorithm.
 *
 * @param signers the keys that can sign; the first one does
 * @param verifiers the keys that can verify
 */
record JwtKeys(JWSAlgorithm algorithm, List<Signer> signers, List<Verifier> verifiers) {
    /** A key that signs, with its id in a set of keys, or an empty one. */
    record Signer(String id, JWSSigner signer) {}

    /** A key that verifies, with its id in a set of keys, or an empty one. */
    record Verifier(String id, JWSVerifier verifier) {}

    /** Reads the keys from the contents of the files; an empty content means that there is no file. */
    @SuppressWarnings("ReferenceEquality")
    static JwtKeys of(JWSAlgorithm algorithm, byte[] privateFile, byte[] publicFile) throws GeneralSecurityException {
        if (privateFile.length == 0 && (publicFile.length == 0 || JWSAlgorithm.Family.HMAC_SHA.contains(algorithm))) {
            throw new KeyException("auth: missing key data; set priv-key=FILE"
                    + (JWSAlgorithm.Family.HMAC_SHA.contains(algorithm) ? "" : ", or pub-key=FILE to only verify"));
        }
        var kind = KeyKind.of(algorithm);
        var pairs = new ArrayList<KeyKind.Pair>();
        for (var file : List.of(privateFile, publicFile)) {
            if (file.length != 0) {
                pairs.addAll(isSet(file) ? kind.pairs(set(file)) : List.of(kind.pair(file, file == privateFile)));
            }
        }
        if (pairs.isEmpty()) {
            throw new KeyException("auth: the files contain no key for " + algorithm);
        }
        if (privateFile.length != 0 && publicFile.length != 0 && !isSet(privateFile) && !isSet(publicFile)) {
            requireMatch(pairs);
        }
        var signers = new ArrayList<Signer>();
        var verifiers = new ArrayList<Verifier>();
        try {
            for (var pair : pairs) {
                if (pair.signing() != null) {
                    signers.add(new Signer(pair.id(), kind.signer(pair.signing())));
                }
                verifiers.add(new Verifier(pair.id(), kind.verifier(pair.verifying())));
            }
        } catch (JOSEException e) {
            throw new KeyException("auth: " + e.getMessage(), e);
        }
        return new JwtKeys(algorithm, List.copyOf(signers), List.copyOf(verifiers));
    }

    private static void requireMatch(List<KeyKind.Pair> pairs) throws KeyException {
        if (!pairs.get(0).verifying().equals(pairs.get(1).verifying())) {
            throw new KeyException("auth: public and private keys don't match");
        }
    }

    private static boolean isSet(byte[] file) {
        return new String(file, StandardCharsets.UTF_8).stripLeading().startsWith("{");
    }

    private static JWKSet set(byte[] file) throws KeyException {
        try {
            return JWKSet.parse(new String(file, StandardCharsets.UTF_8));
        } catch (ParseException e) {
            throw new KeyException("auth: not a JSON Web Key Set (JWKS): " + e.getMessage(), e);
        }
    }

    String sign(JWTClaimsSet claims) throws JOSEException {
        var key = signers.get(0);
        var header = new JWSHeader.Builder(algorithm).type(JOSEObjectType.JWT);
        if (!key.id().isEmpty()) {
            header.keyID(key.id());
        }
        var token = new SignedJWT(header.build(), claims);
        token.sign(key.signer());
        return token.serialize();
    }

    /** Returns the claims of a token if its signature is valid. */
    Optional<JWTClaimsSet> verify(String text) throws JOSEException, ParseException {
        var token = SignedJWT.parse(text);
        var header = token.getHeader();
        if (!header.getAlgorithm().equals(algorithm)) {
            return Optional.empty();
        }
        for (var key : verifiers) {
            boolean mayBe =
                    key.id().isEmpty() || header.getKeyID() == null || Objects.equals(header.getKeyID(), key.id());
            if (mayBe && token.verify(key.verifier())) {
                return Optional.of(token.getJWTClaimsSet());
            }
        }
        return Optional.empty();
    }
}
