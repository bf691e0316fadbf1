// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.bytes.Bytes;

/**
 * Hashes and verifies passwords. Bcrypt is slow on purpose, and clients log in again whenever their tokens expire. So
 * the last correct password of each user is remembered as a fast hash, with a key that never leaves the process.
 * Thread-safe.
 */
final class Passwords {
    private static final int SALT_BYTES = 16;
    private static final int HASH_CHARS = 53;
    private static final int KEY_BYTES = 32;
    private static final String FAST_HASH = "HmacSHA256";

    private final RandomGenerator random;
    private final int cost;

    /** A well-formed hash with the cost of new ones. */
    private final Bytes dummyHash;
    /** Created by the first login. */
    private @Nullable SecretKeySpec key;

    private final Map<String, Verified> verified = new ConcurrentHashMap<>();

    /** A password that was correct while the user had this hash. */
    private record Verified(Bytes hash, Bytes fastHash) {}

    Passwords(RandomGenerator random, int cost) {
        this.random = random;
        this.cost = cost;
        this.dummyHash = Bytes.utf8("$2a$" + cost / 10 + cost % 10 + "$" + ".".repeat(HASH_CHARS));
    }

    /** Returns the bcrypt hash in Base64, as etcd replicates it. */
    String hash(String password) {
        var hash = BCrypt.withDefaults().hash(cost, randomBytes(SALT_BYTES), utf8(password));
        return Base64.getEncoder().encodeToString(hash);
    }

    /** Checks a password. Without a user, or without a hash to compare, that takes as long as with a wrong one. */
    boolean matches(@Nullable User user, String password) {
        var fastHash = fastHash(password);
        if (user == null || user.noPassword() || user.password().isEmpty()) {
            var _ = verifies(password, dummyHash);
            return false;
        }
        var known = verified.get(user.name());
        if (known != null
                && known.hash.equals(user.password())
                && MessageDigest.isEqual(known.fastHash.toByteArray(), fastHash)) {
            return true;
        }
        boolean correct = verifies(password, user.password());
        if (correct) {
            verified.put(user.name(), new Verified(user.password(), Bytes.wrap(fastHash)));
        }
        return correct;
    }

    private static boolean verifies(String password, Bytes hash) {
        // As in etcd, only new passwords have a length limit. Older versions accepted longer ones, and hashed the
        // start.
        var bytes = utf8(password);
        var significant = Arrays.copyOf(bytes, Math.min(bytes.length, AuthStore.PASSWORD_BYTES_MAX));
        return BCrypt.verifyer().verify(significant, hash.toByteArray()).verified;
    }

    void forget(String username) {
        verified.remove(username);
    }

    private synchronized SecretKeySpec key() {
        if (key == null) {
            key = new SecretKeySpec(randomBytes(KEY_BYTES), FAST_HASH);
        }
        return key;
    }

    private byte[] randomBytes(int count) {
        var bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    private byte[] fastHash(String password) {
        try {
            var mac = Mac.getInstance(FAST_HASH);
            mac.init(key());
            return mac.doFinal(utf8(password));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + FAST_HASH, e);
        }
    }

    private static byte[] utf8(String password) {
        return password.getBytes(StandardCharsets.UTF_8);
    }
}
