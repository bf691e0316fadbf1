// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.spi.backup.ObjectStore;

/**
 * The requests on the wire, and answers that a real server seldom gives. The contract runs in {@code itests/process}.
 */
final class S3RequestsTest {
    private static final byte[] TWO_PARTS = new byte[(8 << 20) + 1];

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final ObjectStore store = new S3Target()
            .open(
                    "s3://bucket/p?endpoint=http://127.0.0.1:"
                            + server.getAddress().getPort(),
                    new SystemEnvironment());
    private volatile HttpHandler answers = S3RequestsTest::succeed;

    /** A request with its headers in lower case, and the MD5 of its body. */
    private record Request(String line, Map<String, String> headers, String md5) {}

    S3RequestsTest() throws IOException {
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            try (exchange) {
                var headers = new HashMap<String, String>();
                exchange.getRequestHeaders()
                        .forEach((name, values) -> headers.put(name.toLowerCase(Locale.ROOT), values.get(0)));
                var line = exchange.getRequestMethod() + " " + exchange.getRequestURI();
                requests.add(
                        new Request(line, headers, md5(exchange.getRequestBody().readAllBytes())));
                answers.handle(exchange);
            }
        });
        server.start();
    }

    @BeforeAll
    static void giveCredentials() {
        System.setProperty("aws.accessKeyId", "id");
        System.setProperty("aws.secretAccessKey", "secret");
    }

    @AfterEach
    void stop() {
        store.close();
        server.stop(0);
        threads.shutdownNow();
    }

    /** Other stores than S3 refuse the SDK's checksums, or ignore conditions. */
    @Test
    void usesOnlyWhatEveryStoreHas() throws IOException {
        store.put("small", out -> out.write(1));
        store.put("large", out -> out.write(TWO_PARTS));
        store.delete("small");

        assertThat(requests)
                .extracting(Request::line)
                .containsExactly(
                        "PUT /bucket/p/small",
                        "POST /bucket/p/large?uploads",
                        "PUT /bucket/p/large?partNumber=1&uploadId=u",
                        "PUT /bucket/p/large?partNumber=2&uploadId=u",
                        "POST /bucket/p/large?uploadId=u",
                        "DELETE /bucket/p/small");
        assertThat(requests)
                .allSatisfy(request -> assertThat(request.headers().keySet())
                        .noneMatch(name -> name.matches("if-.*|.*checksum.*|x-amz-trailer|content-encoding|expect")));
        assertThat(requests)
                .filteredOn(request -> request.line().startsWith("PUT"))
                .allSatisfy(request -> assertThat(request.headers()).containsEntry("content-md5", request.md5()));
    }

    @ParameterizedTest(name = "closed: {0}")
    @ValueSource(booleans = {false, true})
    void anUploadThatFailsLeavesNoParts(boolean closed) {
        assertThatThrownBy(() -> store.put("large", out -> {
                    out.write(TWO_PARTS);
                    if (!closed) {
                        throw new IOException("the source is gone");
                    }
                    store.close();
                }))
                .hasMessageEndingWith(closed ? "the backup target is closed" : "the source is gone");
        assertThat(requests).extracting(Request::line).hasSize(3).endsWith("DELETE /bucket/p/large?uploadId=u");
    }

    @Test
    void closingEndsACallThatGetsNoAnswer() {
        var response = new CompletableFuture<Boolean>();
        answers = exchange -> {
            store.close();
            response.join();
        };
        try {
            assertThatThrownBy(() -> store.list("f", "", 1)).hasMessageEndingWith("the backup target is closed");
            assertThat(requests).hasSize(1);
        } finally {
            response.complete(true);
        }
    }

    @Test
    void onlyAMissingRightMakesADeletionForbidden() {
        answers = exchange -> refuse(exchange, 403, "AccessDenied");
        assertThatThrownBy(() -> store.delete("o")).isInstanceOf(AccessDeniedException.class);
        answers = exchange -> refuse(exchange, 403, "InvalidAccessKeyId");
        assertThatThrownBy(() -> store.delete("o"))
                .isExactlyInstanceOf(IOException.class)
                .hasMessageContainingAll("cannot delete s3://bucket/p/o at http://127.0.0.1:", "InvalidAccessKeyId");
    }

    @Test
    void aBrokenDownloadIsNotTakenForTheEndOfTheObject() throws IOException {
        answers = exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().write(new byte[50]);
            exchange.getResponseBody().flush();
            throw new IOException("makes the server close the connection");
        };
        try (var in = store.get("o")) {
            assertThatThrownBy(in::readAllBytes)
                    .isExactlyInstanceOf(IOException.class)
                    .hasMessageStartingWith("cannot read s3://bucket/p/o");
        }
    }

    private static void succeed(HttpExchange exchange) throws IOException {
        exchange.getResponseHeaders().add("ETag", "\"tag\"");
        send(exchange, 200, "<Result><UploadId>u</UploadId></Result>");
    }

    private static void refuse(HttpExchange exchange, int status, String code) throws IOException {
        send(exchange, status, "<Error><Code>" + code + "</Code><Message>no</Message></Error>");
    }

    private static void send(HttpExchange exchange, int status, String text) throws IOException {
        exchange.sendResponseHeaders(status, text.length());
        exchange.getResponseBody().write(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String md5(byte[] body) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("MD5").digest(body));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
