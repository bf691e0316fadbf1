// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.bytes.Bytes;

final class PasswordsTest {
    private final Passwords passwords = new Passwords(new Random(1), 4);

    /** The hashes were made by the library that etcd uses. */
    @ParameterizedTest
    @CsvSource({
        "secret, $2a$04$AMqoi2DeMdoIDWu.50gNI.cUPnCJDWjLfGL.OXSXZNSWmY5IvGaWC",
        "pässwörd, $2a$04$U0OsNUkJtu2RLyCIWW7m/uddIVWki3XtUMFWPDnGNck.ZxguIgyve",
        "0123456789012345678901234567890123456789012345678901234567890123456789ab, "
                + "$2a$04$xS9ELLSz.SlqslC6wqHCMuf3KVthPHFmAhD3CnDC5U1TJPI/QW/p6"
    })
    void verifiesHashesOfEtcd(String password, String hash) {
        var user = user(Bytes.utf8(hash));
        assertThat(passwords.matches(user, password)).isTrue();
        assertThat(passwords.matches(user, password)).as("the second time").isTrue();
        assertThat(passwords.matches(user, password.substring(1))).isFalse();
        assertThat(passwords.matches(user, "")).isFalse();
    }

    /** bcrypt allocates its state. Without that work, the check would be many times faster. */
    @Test
    void aUserWithoutAHashCostsAsMuchAsAWrongPassword() {
        var known = user(Bytes.wrap(Base64.getDecoder().decode(passwords.hash("secret"))));
        long wrong = allocatedBytes(known);

        assertThat(allocatedBytes(null)).isCloseTo(wrong, withinPercentage(20));
        assertThat(allocatedBytes(new User("machine", Bytes.EMPTY, true, List.of())))
                .isCloseTo(wrong, withinPercentage(20));
    }

    private long allocatedBytes(@Nullable User user) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 5; i++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            boolean matches = passwords.matches(user, "wrong");
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
            assertThat(matches).isFalse();
        }
        return least;
    }

    @Test
    void loginComparesTheFirst72Bytes() {
        for (int length = 70; length <= 72; length++) {
            var password = "ä".repeat(30) + "x".repeat(length - 60);
            var user = user(Bytes.wrap(Base64.getDecoder().decode(passwords.hash(password))));
            for (var rest : List.of("y", "€", "y".repeat(8), "y".repeat(1000))) {
                assertThat(passwords.matches(user, password + rest)).isEqualTo(length == 72);
                assertThat(passwords.matches(user, rest + password)).isFalse();
            }
        }
    }

    @Test
    void makesHashesOfTheSameKind() {
        var hash = Bytes.wrap(Base64.getDecoder().decode(passwords.hash("secret")));
        assertThat(hash.toStringUtf8()).startsWith("$2a$04$").hasSize(60);
        assertThat(passwords.matches(user(hash), "secret")).isTrue();
        assertThat(passwords.hash("0".repeat(72))).isNotEmpty();
    }

    @Test
    void doesNotRememberAPasswordAfterAChange() {
        var first = user(Bytes.wrap(Base64.getDecoder().decode(passwords.hash("first"))));
        var second = user(Bytes.wrap(Base64.getDecoder().decode(passwords.hash("second"))));
        assertThat(passwords.matches(first, "first")).isTrue();
        assertThat(passwords.matches(second, "first")).isFalse();
        assertThat(passwords.matches(user(Bytes.EMPTY), "first"))
                .as("a user without a password")
                .isFalse();
    }

    private static User user(Bytes hash) {
        return new User("alice", hash, false, List.of());
    }
}
