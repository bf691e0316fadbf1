// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.kvorum.api.auth.RevocableTokens;
import org.kvorum.concurrent.Ticker;

/** The registered tokens of a member. Each use of a token extends its life. */
final class SimpleTokens implements RevocableTokens {
    private static final Duration TTL_DEFAULT = Duration.ofMinutes(5);
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);
    private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    private static final int SEED_LENGTH = 16;

    /** About 8 MiB. */
    private static final int TOKENS_MAX = 50_000;

    private final long ttlNanos;
    private final Ticker ticker;
    private final RandomGenerator random;
    private final Map<String, Login> logins = new ConcurrentHashMap<>();

    /** Apply loop only. */
    private long sweptNanos;

    private static final class Login {
        private final Identity identity;
        private volatile long endNanos;
        private volatile boolean revoked;

        Login(Identity identity, long endNanos) {
            this.identity = identity;
            this.endNanos = endNanos;
        }
    }

    SimpleTokens(Duration ttl, Ticker ticker, RandomGenerator random) {
        this.ttlNanos = (ttl.isZero() || ttl.isNegative() ? TTL_DEFAULT : ttl).toNanos();
        this.ticker = ticker;
        this.random = random;
        this.sweptNanos = ticker.nanos();
    }

    @Override
    public String newSeed() {
        var seed = new StringBuilder(SEED_LENGTH);
        for (int i = 0; i < SEED_LENGTH; i++) {
            seed.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        return seed.toString();
    }

    @Override
    public void register(String username, String seed, long index) {
        long now = ticker.nanos();
        if (SWEEP_INTERVAL.toNanos() < now - sweptNanos) {
            sweptNanos = now;
            logins.values().removeIf(login -> login.endNanos - now < 0);
        }
        if (TOKENS_MAX <= logins.size()) {
            evict(now);
        }
        logins.putIfAbsent(token(seed, index), new Login(new Identity(username, 0), now + ttlNanos));
    }

    /** Drops an eighth of the tokens: the least recently used ones of the users that have the most. */
    private void evict(long now) {
        record Ranked(String token, String user, long rank) {}
        var byRank = Comparator.comparingLong(Ranked::rank);
        var counts = new HashMap<String, Long>();
        logins.entrySet().stream()
                .map(login -> new Ranked(
                        login.getKey(), login.getValue().identity.username(), now - login.getValue().endNanos))
                .sorted(byRank)
                .map(login -> new Ranked(login.token, login.user, counts.merge(login.user, 1L, Long::sum)))
                .sorted(byRank)
                .skip(TOKENS_MAX - TOKENS_MAX / 8)
                .forEach(login -> logins.remove(login.token));
    }

    @Override
    public String issue(String username, long authRevision, String seed, long index) {
        return token(seed, index);
    }

    @Override
    public boolean knows(String token) {
        return logins.containsKey(token);
    }

    @Override
    public Optional<Identity> verify(String token) {
        var login = logins.get(token);
        long now = ticker.nanos();
        if (login == null || login.revoked || login.endNanos - now < 0) {
            return Optional.empty();
        }
        login.endNanos = now + ttlNanos;
        return Optional.of(login.identity);
    }

    /** This member may apply the login only later. */
    @Override
    public boolean revoke(String token) {
        logins.compute(token, (_, known) -> {
            var login = known == null ? new Login(new Identity("", 0), 0) : known;
            login.endNanos = ticker.nanos() + ttlNanos;
            login.revoked = true;
            return login;
        });
        return true;
    }

    @Override
    public boolean isRevoked(String token) {
        var login = logins.get(token);
        return login != null && login.revoked;
    }

    @Override
    public void forget(String username) {
        logins.values().removeIf(login -> login.identity.username().equals(username));
    }

    @Override
    public void forgetAll() {
        logins.clear();
    }

    /**
     * Every member makes the token by itself. etcd ends it with the index that was applied before the entry of the
     * login.
     */
    private static String token(String seed, long index) {
        return seed + "." + Long.toUnsignedString(index - 1);
    }
}
