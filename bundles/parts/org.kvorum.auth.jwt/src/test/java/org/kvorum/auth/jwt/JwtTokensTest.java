// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.RevocableTokens;
import org.kvorum.env.sim.Simulation;
import org.kvorum.spi.auth.Tokens;
import org.kvorum.spi.auth.Tokens.Identity;

final class JwtTokensTest {
    @TempDir
    private Path directory;

    private final Simulation simulation = new Simulation(3);

    private Tokens open(String method, Map<String, Path> files) {
        var options = new HashMap<String, String>();
        options.put("sign-method", method);
        files.forEach((option, file) -> options.put(option, file.toString()));
        return new JwtTokenProvider().open(options, Duration.ZERO, simulation.newEnvironment("jwt"));
    }

    @Test
    void aRevokedTokenIsInvalidInEveryEncoding() throws Exception {
        var secret = Files.writeString(directory.resolve("secret"), "s".repeat(32));
        var tokens = (RevocableTokens) open("HS256", Map.of("priv-key", secret));
        var revoked = tokens.issue("root", 3, "", 7);
        var next = tokens.issue("root", 3, "", 8);
        var encodings = List.of(revoked, revoked + "=", " " + revoked);
        assertThat(encodings).allMatch(token -> tokens.verify(token).isPresent());

        assertThat(tokens.revoke(revoked)).isTrue();

        assertThat(encodings).allMatch(token -> tokens.verify(token).isEmpty() && tokens.isRevoked(token));
        assertThat(tokens.verify(next)).isPresent();
    }

    private Path write(String name, String label, byte[] content) throws IOException {
        return Files.writeString(
                directory.resolve(name),
                "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END "
                        + label + "-----\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                ",\"revision\":1|true",
                ",\"revision\":0|false",
                ",\"revision\":0.5|false",
                ",\"revision\":-1|false",
                ",\"revision\":\"1\"|false",
                "''|false"
            })
    void aTokenNeedsAPositiveRevision(String claim, boolean accepted) throws Exception {
        var secret = "s".repeat(64);
        var token =
                new JWSObject(new JWSHeader(JWSAlgorithm.HS256), new Payload("{\"username\":\"root\"" + claim + "}"));
        token.sign(new MACSigner(secret));
        var tokens = open("HS256", Map.of("priv-key", Files.writeString(directory.resolve("secret"), secret)));
        assertThat(tokens.verify(token.serialize()).isPresent()).isEqualTo(accepted);
    }

    private static KeyPair pair(String kind) throws GeneralSecurityException {
        boolean curve = kind.startsWith("secp");
        var generator = KeyPairGenerator.getInstance(curve ? "EC" : kind);
        if (curve) {
            generator.initialize(new ECGenParameterSpec(kind));
        }
        return generator.generateKeyPair();
    }

    @ParameterizedTest
    @CsvSource({
        "RS256, RSA",
        "RS384, RSA",
        "RS512, RSA",
        "PS256, RSA",
        "PS384, RSA",
        "PS512, RSA",
        "ES256, secp256r1",
        "ES384, secp384r1",
        "ES512, secp521r1",
        "EdDSA, Ed25519"
    })
    @Tag("full")
    void aPublicKeyVerifiesWhatThePrivateKeySigned(String method, String kind) throws Exception {
        var pair = pair(kind);
        var secret = write("private.pem", "PRIVATE KEY", pair.getPrivate().getEncoded());
        var open = write("public.pem", "PUBLIC KEY", pair.getPublic().getEncoded());
        var foreign = write("foreign.pem", "PUBLIC KEY", pair(kind).getPublic().getEncoded());
        try (var signing = open(method, Map.of("priv-key", secret));
                var both = open(method, Map.of("priv-key", secret, "pub-key", open));
                var verifying = open(method, Map.of("pub-key", open));
                var other = open(method, Map.of("pub-key", foreign))) {
            var token = signing.issue("alice", 7, "", 0);
            for (var tokens : List.of(signing, both, verifying)) {
                assertThat(tokens.verify(token)).contains(new Identity("alice", 7));
            }
            assertThat(other.verify(token)).isEmpty();
            assertThat(verifying.canIssue()).isFalse();
            assertThat(signing.canIssue()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"HS256", "HS384", "HS512"})
    void aSecretMayHaveAnyLength(String method) throws Exception {
        var file = Files.writeString(directory.resolve("secret"), "short");
        try (var tokens = open(method, Map.of("priv-key", file))) {
            var token = tokens.issue("alice", 7, "", 0);
            assertThat(tokens.verify(token)).contains(new Identity("alice", 7));
            assertThat(tokens.verify(token.substring(0, token.length() - 4) + "AAAA"))
                    .isEmpty();
            assertThat(tokens.verify("nonsense")).isEmpty();
        }
    }

    @Test
    void readsTheClaimsOfEtcd() throws Exception {
        // The claims as etcd writes them, signed with the secret "k".
        var file = Files.writeString(directory.resolve("secret"), "k");
        try (var tokens = open("HS256", Map.of("priv-key", file))) {
            assertThat(
                            tokens.verify(
                                    "eyJhbGciOiJIUzI1NiIsInR5cCI6IkpXVCJ9.eyJleHAiOjMyNTAzNjgwMDAwLCJyZXZpc2lvbiI6MTIsInVzZXJuYW1lIjoiYWxpY2UifQ.k3sZbcHMSI6hI1zvDsCH0WrM2YMPdKseuojzm-ok_UM"))
                    .contains(new Identity("alice", 12));
        }
    }

    @Test
    @Tag("full")
    void fewLongTokensAreCached() throws Exception {
        var file = Files.writeString(directory.resolve("secret"), "secret");
        try (var tokens = open("HS256", Map.of("priv-key", file))) {
            var token = tokens.issue("alice", 7, "", 0);
            var cached = tokens.verify(token).orElseThrow();
            assertThat(tokens.verify(token)).containsSame(cached);
            for (int i = 0; i < 1000; i++) {
                assertThat(tokens.verify(tokens.issue("e".repeat(4096) + i, 7, "", 0)))
                        .isPresent();
            }
            assertThat(tokens.verify(token).orElseThrow()).isEqualTo(cached).isNotSameAs(cached);
        }
    }

    @Test
    void aTokenEnds() throws Exception {
        var file = Files.writeString(directory.resolve("secret"), "secret");
        try (var tokens = open("HS256", Map.of("priv-key", file))) {
            var token = tokens.issue("alice", 7, "", 0);
            simulation.runFor(Duration.ofMinutes(4));
            assertThat(tokens.verify(token)).isPresent();
            simulation.runFor(Duration.ofMinutes(2));
            assertThat(tokens.verify(token)).isEmpty();
        }
    }

    private static ECKey key(String id) throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
    }

    private void store(Path file, ECKey... keys) throws IOException {
        Files.writeString(file, new JWKSet(List.of(keys)).toString(false));
        // Twice the interval in which the files are checked.
        simulation.runFor(Duration.ofSeconds(2));
    }

    @Test
    void keysAreRotatedInASet() throws Exception {
        var file = directory.resolve("keys.json");
        var first = key("first");
        var second = key("second");
        store(file, first);
        try (var tokens = open("ES256", Map.of("priv-key", file))) {
            var old = tokens.issue("alice", 7, "", 0);
            store(file, second, first);
            var current = tokens.issue("alice", 7, "", 0);
            assertThat(tokens.verify(old)).isPresent();
            assertThat(tokens.verify(current)).isPresent();
            store(file, second);
            assertThat(tokens.verify(old)).isEmpty();
            assertThat(tokens.verify(current)).isPresent();
            Files.writeString(file, "{\"keys\": [");
            simulation.runFor(Duration.ofSeconds(2));
            assertThat(tokens.verify(current)).isPresent();
        }
    }

    @Test
    void refusesInvalidOptions() throws Exception {
        var rsa = pair("RSA");
        var secret = write("private.pem", "PRIVATE KEY", rsa.getPrivate().getEncoded());
        var foreign = write("foreign.pem", "PUBLIC KEY", pair("RSA").getPublic().getEncoded());
        assertRefused("none", Map.of(), "requires sign-method=METHOD, which is one of ES256, ES384");
        assertRefused("HS256", Map.of(), "missing key data; set priv-key=FILE");
        assertRefused("RS256", Map.of(), "or pub-key=FILE to only verify");
        assertRefused("RS256", Map.of("priv-key", directory.resolve("absent")), "absent: no such file or directory");
        assertRefused("ES256", Map.of("priv-key", secret), "requires a key for EC, not for RSA");
        assertRefused("RS256", Map.of("priv-key", secret, "pub-key", foreign), "public and private keys don't match");
    }

    private void assertRefused(String method, Map<String, Path> files, String message) {
        assertThatThrownBy(() -> open(method, files))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }
}
