// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jwt.JWTClaimsSet;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.RevocableTokens;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.PluginContext;
import org.kvorum.text.Digests;
import org.kvorum.tls.FileBacked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Signs tokens and verifies them. The keys are read again after their files have changed. */
final class JwtTokens implements RevocableTokens {
    private static final Logger LOG = LoggerFactory.getLogger(JwtTokens.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** A signature takes up to 0.3 ms to verify, so the last tokens are remembered. */
    private static final int KNOWN_BYTES_MAX = 8 << 20;

    private static final int ENTRY_BYTES = 336;

    /** About 2 MiB. */
    private static final int REVOKED_MAX = 10_000;

    /** When each revoked token expires, by its {@link #id}. */
    private final Map<Bytes, Instant> revoked = new ConcurrentHashMap<>();

    private final FileBacked<JwtKeys> files;
    private final Duration ttl;
    private final PluginContext context;
    private final Runnable stopRefreshing;
    private volatile Verified verified;

    /** Keys, and the tokens that they have verified. */
    private record Verified(JwtKeys keys, Map<String, Known> tokens, AtomicLong bytes) {
        Verified(JwtKeys keys) {
            this(keys, new ConcurrentHashMap<>(), new AtomicLong());
        }
    }

    private record Known(Bytes id, Identity identity, Instant begin, Instant end) {}

    JwtTokens(FileBacked<JwtKeys> files, Duration ttl, PluginContext context) {
        this.files = files;
        this.ttl = ttl;
        this.context = context;
        this.verified = new Verified(files.current());
        this.stopRefreshing = context.scheduleWithFixedDelay(
                "jwt-keys",
                CHECK_INTERVAL,
                this::refresh,
                failure -> LOG.error("failed to reload the JWT keys", failure));
    }

    private void refresh() {
        var keys = files.current();
        if (!keys.equals(verified.keys)) {
            verified = new Verified(keys);
        }
    }

    @Override
    public boolean canIssue() {
        return !verified.keys.signers().isEmpty();
    }

    @Override
    public String issue(String username, long authRevision, String seed, long index) {
        var claims = new JWTClaimsSet.Builder()
                .claim("username", username)
                .claim("revision", authRevision)
                // Two logins in one second would otherwise have the same token, and a logout would end both.
                .jwtID(Long.toUnsignedString(index))
                .expirationTime(Date.from(context.clock().instant().plus(ttl)))
                .build();
        try {
            return verified.keys.sign(claims);
        } catch (JOSEException e) {
            throw new IllegalStateException("cannot sign a token: " + e.getMessage(), e);
        }
    }

    @Override
    public Optional<Identity> verify(String token) {
        var current = verified;
        var known = current.tokens.get(token);
        if (known == null) {
            known = read(token, current.keys);
            if (known == null) {
                return Optional.empty();
            }
            // The user name is shorter than the token.
            if (KNOWN_BYTES_MAX < current.bytes.addAndGet(ENTRY_BYTES + 2L * token.length())) {
                current.bytes.set(0);
                current.tokens.clear();
            }
            current.tokens.put(token, known);
        }
        var now = context.clock().instant();
        boolean valid = now.isBefore(known.end) && !now.isBefore(known.begin) && !revoked.containsKey(known.id);
        return valid ? Optional.of(known.identity) : Optional.empty();
    }

    @Override
    public synchronized boolean revoke(String token) {
        var known = read(token, verified.keys);
        revoked.values().removeIf(context.clock().instant()::isAfter);
        if (known == null || REVOKED_MAX <= revoked.size()) {
            return false;
        }
        revoked.put(known.id, known.end);
        return true;
    }

    @Override
    public boolean isRevoked(String token) {
        return !revoked.isEmpty() && revoked.containsKey(id(token));
    }

    /** Hashes only the header and the claims: anybody can change a signature to another one that is valid too. */
    private static Bytes id(String token) {
        var signed = token.substring(0, token.lastIndexOf('.') + 1).trim();
        return Bytes.wrap(Digests.sha256().digest(signed.getBytes(StandardCharsets.UTF_8)));
    }

    private static @Nullable Known read(String token, JwtKeys keys) {
        try {
            var claims = keys.verify(token).orElse(null);
            if (claims == null) {
                LOG.warn("rejected a JWT token: its signature does not match the keys");
            } else if (claims.getClaim("username") instanceof String username
                    && claims.getClaim("revision") instanceof Number revision
                    // Revision 0 stands for a caller whose permissions cannot be out of date, which no token may claim.
                    && revision.longValue() > 0) {
                return new Known(
                        id(token),
                        new Identity(username, revision.longValue()),
                        instant(claims.getNotBeforeTime(), Instant.MIN),
                        instant(claims.getExpirationTime(), Instant.MAX));
            } else {
                LOG.warn("rejected a JWT token: it has no username or no positive revision");
            }
        } catch (JOSEException | ParseException e) {
            LOG.atWarn().addKeyValue("error", e.getMessage()).log("failed to parse a JWT token");
        }
        return null;
    }

    private static Instant instant(@Nullable Date date, Instant otherwise) {
        return date == null ? otherwise : date.toInstant();
    }

    @Override
    public void close() {
        stopRefreshing.run();
    }
}
