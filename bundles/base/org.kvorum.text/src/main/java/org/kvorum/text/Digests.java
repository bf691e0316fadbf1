// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The hash functions that every JDK has. Each call returns a new digest, which is not thread-safe. */
public final class Digests {
    private Digests() {}

    /** Returns a SHA-256 digest. */
    public static MessageDigest sha256() {
        return of("SHA-256");
    }

    /** Returns a SHA-1 digest, for formats that prescribe it. */
    public static MessageDigest sha1() {
        return of("SHA-1");
    }

    private static MessageDigest of(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JDK has " + algorithm, e);
        }
    }
}
