// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sources of credentials, with {@code kvorumutl}. One local server is the store and all services of AWS. */
@Tag("full")
final class AwsCredentialsTest {
    private static final String ROLE = """
            {"Code":"Success","AccessKeyId":"%s","SecretAccessKey":"secret","Token":"session",
             "Expiration":"2100-01-01T00:00:00Z"}""";

    private final Path home;
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final String url = "http://127.0.0.1:" + server.getAddress().getPort();
    private final List<String> signatures = new CopyOnWriteArrayList<>();

    AwsCredentialsTest(@TempDir Path home) throws IOException {
        this.home = home;
        server.createContext("/", exchange -> {
            try (exchange) {
                var body = response(exchange).getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(body.length == 0 ? 401 : 200, body.length == 0 ? -1 : body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    /** Returns the body; empty for a request without the right token. */
    private String response(HttpExchange exchange) {
        var headers = exchange.getRequestHeaders();
        var path = exchange.getRequestURI().getPath();
        if (path.startsWith("/bucket")) {
            signatures.add(headers.getFirst("Authorization"));
            return "<ListBucketResult><Name>bucket</Name><IsTruncated>false</IsTruncated></ListBucketResult>";
        }
        var token = headers.getFirst(
                path.startsWith("/latest")
                        ? "X-aws-ec2-metadata-token"
                        : path.equals("/container") ? "Authorization" : "x-amz-sso_bearer_token");
        return switch (exchange.getRequestMethod() + " " + path + " " + token) {
            case "PUT /latest/api/token null" -> "imds";
            case "GET /latest/meta-data/iam/security-credentials/ imds" -> "backup";
            case "GET /latest/meta-data/iam/security-credentials/backup imds" -> ROLE.formatted("instance");
            case "GET /container pod" -> ROLE.formatted("container");
            case "POST /token null" -> "{\"accessToken\":\"valid\",\"expiresIn\":3600}";
            case "GET /federation/credentials valid" -> """
                    {"roleCredentials":{"accessKeyId":"sso","secretAccessKey":"secret","sessionToken":"session",
                     "expiration":4102444800000}}""";
            default -> "";
        };
    }

    /** Amazon EC2 User Guide, "Retrieve security credentials from instance metadata", with IMDSv2 required. */
    @Test
    void usesAnInstanceRole() throws Exception {
        assertSignsAs("instance", Map.of("AWS_EC2_METADATA_DISABLED", "false"));
    }

    /** AWS SDKs and Tools Reference Guide, "Container credential provider", as EKS Pod Identity sets it up. */
    @Test
    void usesAContainerRole() throws Exception {
        var token = Files.writeString(home.resolve("token"), "pod");
        assertSignsAs(
                "container",
                Map.of(
                        "AWS_CONTAINER_CREDENTIALS_FULL_URI",
                        url + "/container",
                        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
                        token.toString()));
    }

    /** The same guide, "IAM Identity Center credential provider": the files that {@code aws sso login} leaves. */
    @ParameterizedTest(name = "expired: {0}")
    @ValueSource(booleans = {false, true})
    void usesAnSsoProfile(boolean expired) throws Exception {
        var cache = Files.createDirectories(home.resolve(".aws/sso/cache"));
        Files.writeString(home.resolve(".aws/config"), """
                [profile operator]
                sso_session = company
                sso_account_id = 123456789012
                sso_role_name = Backup

                [sso-session company]
                sso_region = eu-west-1
                sso_start_url = %s/start
                """.formatted(url));
        var name = HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-1").digest("company".getBytes(StandardCharsets.UTF_8)));
        Files.writeString(
                cache.resolve(name + ".json"), """
                {"accessToken":"%s","expiresAt":"%d-01-01T00:00:00Z","refreshToken":"refresh","clientId":"id",
                 "clientSecret":"secret","registrationExpiresAt":"2100-01-01T00:00:00Z","region":"eu-west-1",
                 "startUrl":"%s/start"}
                """.formatted(expired ? "old" : "valid", expired ? 2000 : 2100, url));
        assertSignsAs("sso", Map.of("AWS_PROFILE", "operator"));
    }

    private void assertSignsAs(String keyId, Map<String, String> source) throws Exception {
        var variables = new HashMap<>(Map.of(
                "HOME",
                home.toString(),
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                url,
                "AWS_ENDPOINT_URL",
                url));
        variables.putAll(source);
        var output = Utl.run(variables, List.of("backup", "list", "--from", "s3://bucket/p"))
                .output();
        assertThat(output).contains("no backup at");
        assertThat(signatures).isNotEmpty().allMatch(signature -> signature.contains("Credential=" + keyId + "/"));
    }
}
