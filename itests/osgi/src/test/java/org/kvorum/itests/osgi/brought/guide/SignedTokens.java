// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.guide;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.kvorum.spi.auth.Tokens;

/** Tokens of the form {@code END.REVISION.USER.SIGNATURE}, which every member with the same key accepts. */
final class SignedTokens implements Tokens {
    private static final HexFormat HEX = HexFormat.of();

    private final SecretKeySpec key;
    private final Duration ttl;
    private final InstantSource clock;

    SignedTokens(Path keyFile, Duration ttl, InstantSource clock) {
        try {
            this.key = new SecretKeySpec(Files.readAllBytes(keyFile), "HmacSHA256");
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read the key-file of --auth-token: " + e, e);
        }
        this.ttl = ttl;
        this.clock = clock;
    }

    @Override
    public String issue(String username, long authRevision, String seed, long index) {
        return signed((clock.millis() + ttl.toMillis()) + "." + authRevision + "." + HEX.formatHex(bytes(username)));
    }

    @Override
    public Optional<Identity> verify(String token) {
        var claim = token.substring(0, Math.max(0, token.lastIndexOf('.')));
        var parts = claim.split("\\.", -1);
        if (!MessageDigest.isEqual(bytes(signed(claim)), bytes(token)) || Long.parseLong(parts[0]) < clock.millis()) {
            return Optional.empty();
        }
        var username = new String(HEX.parseHex(parts[2]), StandardCharsets.UTF_8);
        return Optional.of(new Identity(username, Long.parseLong(parts[1])));
    }

    private String signed(String claim) {
        try {
            var mac = Mac.getInstance(key.getAlgorithm());
            mac.init(key);
            return claim + "." + HEX.formatHex(mac.doFinal(bytes(claim)));
        } catch (GeneralSecurityException e) {
            throw new AssertionError("every JVM has HMAC", e);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
