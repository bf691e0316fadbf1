// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth.jwt;

import com.nimbusds.jose.JWSAlgorithm;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kvorum.spi.PluginContext;
import org.kvorum.spi.auth.TokenProvider;
import org.kvorum.spi.auth.Tokens;
import org.kvorum.text.GoDuration;
import org.kvorum.tls.FileBacked;
import org.osgi.service.component.annotations.Component;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signed tokens (RFC 7519). Options: {@code sign-method}, {@code priv-key}, {@code pub-key} and {@code ttl}, as in
 * etcd. A key file may also contain a set of keys (JWKS, RFC 7517).
 */
@Component
public final class JwtTokenProvider implements TokenProvider {
    private static final Logger LOG = LoggerFactory.getLogger(JwtTokenProvider.class);
    private static final String METHOD = "sign-method";
    private static final String PRIVATE = "priv-key";
    private static final String PUBLIC = "pub-key";
    private static final String TTL = "ttl";
    private static final Set<String> METHODS = new TreeSet<>(Set.of(
            "HS256", "HS384", "HS512", "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512",
            "EdDSA"));

    /** Called by the framework and by the service loader. */
    public JwtTokenProvider() {}

    @Override
    public String name() {
        return "jwt";
    }

    @Override
    public Tokens open(Map<String, String> options, Duration ttl, PluginContext context) {
        var unknown = new TreeSet<>(options.keySet());
        unknown.removeAll(Set.of(METHOD, PRIVATE, PUBLIC, TTL));
        if (!unknown.isEmpty()) {
            LOG.atWarn().addKeyValue("keys", unknown).log("unknown JWT options");
        }
        var method = options.getOrDefault(METHOD, "");
        if (!METHODS.contains(method)) {
            throw new IllegalArgumentException(
                    "--auth-token=jwt requires sign-method=METHOD, which is one of " + String.join(", ", METHODS));
        }
        var algorithm = JWSAlgorithm.parse(method);
        var privateFile = options.getOrDefault(PRIVATE, "");
        var publicFile = options.getOrDefault(PUBLIC, "");
        try {
            var files = new FileBacked<>(
                    Stream.of(privateFile, publicFile)
                            .filter(file -> !file.isEmpty())
                            .toList(),
                    contents -> JwtKeys.of(algorithm, contents.of(privateFile), contents.of(publicFile)),
                    context.clock());
            return new JwtTokens(files, GoDuration.parse(options.getOrDefault(TTL, "5m")), context);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "--auth-token=jwt: " + e.getMessage() + " (" + (privateFile + " " + publicFile).strip() + ")", e);
        }
    }
}
