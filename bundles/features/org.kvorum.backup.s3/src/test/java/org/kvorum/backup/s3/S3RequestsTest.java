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
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.spi.backup.ObjectStore;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

/**
 * The requests on the wire, and answers that a real server seldom gives. The contract runs in {@code itests/process}.
 */
final class S3RequestsTest {
    private static final byte[] TWO_PARTS = new byte[(8 << 20) + 1];
    private static final String EMPTY =
            "<ListBucketResult><Name>bucket</Name><IsTruncated>false</IsTruncated></ListBucketResult>";

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final String url =
            "s3://bucket/p?endpoint=http://127.0.0.1:" + server.getAddress().getPort();
    private final ObjectStore store = new S3Target().open(url, new SystemEnvironment());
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

    /** Google Cloud Storage, "HTTP status and error codes for XML". */
    @ParameterizedTest
    @ValueSource(strings = {"RetentionPolicyNotMet", "ObjectUnderActiveHold"})
    void aRetentionPolicyForbidsADeletion(String code) {
        answers = exchange -> refuse(exchange, 403, code);
        assertThatThrownBy(() -> store.delete("o")).isInstanceOf(AccessDeniedException.class);
    }

    /**
     * Amazon S3 API Reference: a listing has Name and IsTruncated, an object has an ETag. ListAllMyBucketsResult is the
     * response of a store that does not know virtual-hosted names.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "OK",
                "<html><body>Back soon</body></html>",
                "<ListBucketResult/>",
                "<ListBucketResult><Name>bucket</Name><IsTruncated>false</IsTruncated>",
                "<ListBucketResult><Name>bucket</Name><IsTruncated>true</IsTruncated></ListBucketResult>",
                "<ListBucketResult><Name>bucket</Name><IsTruncated>false</IsTruncated><Contents><Key>q</Key>"
                        + "<Size>1</Size></Contents></ListBucketResult>",
                "<ListAllMyBucketsResult><Buckets><Bucket><Name>bucket</Name></Bucket></Buckets>"
                        + "</ListAllMyBucketsResult>"
            })
    void aStatus200AloneIsNoResult(String body) {
        answers = exchange -> send(exchange, 200, body);
        assertThat(List.<ThrowingCallable>of(
                        () -> store.list("f", "", 1),
                        () -> store.directories(""),
                        () -> store.get("o"),
                        () -> store.put("o", out -> out.write(1))))
                .allSatisfy(call -> assertThatThrownBy(call).isExactlyInstanceOf(IOException.class));
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST .*uploads", "PUT .*partNumber=2.*", "POST .*uploadId=u"})
    void aStatus200AloneIsNoStepOfAMultipartUpload(String step) {
        answers = exchange -> {
            if (requests.getLast().line().matches(step)) {
                send(exchange, 200, "");
            } else {
                succeed(exchange);
            }
        };
        assertThatThrownBy(() -> store.put("large", out -> out.write(TWO_PARTS)))
                .isExactlyInstanceOf(IOException.class);
    }

    @Test
    void aWellFormedListingCanBeEmpty() throws IOException {
        answers = exchange -> send(exchange, 200, EMPTY);
        assertThat(store.list("f", "", 1)).isEmpty();
        assertThat(store.directories("")).isEmpty();
    }

    /**
     * Google Cloud Storage, "IAM permissions for XML requests": replacing an object needs storage.objects.delete.
     * Amazon S3 API Reference, CompleteMultipartUpload: NoSuchUpload after a completion.
     */
    @ParameterizedTest
    @CsvSource({"1,403,AccessDenied", "8388609,403,AccessDenied", "8388609,404,NoSuchUpload"})
    void aWriteWhoseResponseIsLostSucceedsWithoutOverwriting(int size, int status, String code) throws IOException {
        var exists = new AtomicBoolean();
        answers = exchange -> {
            var line = requests.getLast().line();
            if (line.startsWith("HEAD")) {
                exchange.getResponseHeaders().add("ETag", "\"tag\"");
                exchange.getResponseHeaders().add("Content-Length", Integer.toString(size));
                exchange.sendResponseHeaders(200, -1);
            } else if (line.startsWith("DELETE")) {
                refuse(exchange, 404, "NoSuchUpload");
            } else if (!line.matches("PUT /bucket/p/o|POST .*uploadId=u")) {
                succeed(exchange);
            } else if (exists.getAndSet(true)) {
                refuse(exchange, status, code);
            } else {
                throw new IOException("makes the server close the connection");
            }
        };
        store.put("o", out -> out.write(new byte[size]));
        store.put("o", out -> out.write(new byte[size]));
        assertThatThrownBy(() -> store.put("o", out -> out.write(new byte[size + 1])))
                .hasMessageContaining(code);
    }

    @Test
    void aRefusedWriteOfANewObjectFails() {
        answers = exchange -> refuse(exchange, exchange.getRequestMethod().equals("HEAD") ? 404 : 403, "AccessDenied");
        assertThatThrownBy(() -> store.put("o", out -> out.write(1))).hasMessageContaining("AccessDenied");
    }

    /** Amazon S3 User Guide, "Working with delete markers" and "Deleting objects from versioning-suspended buckets". */
    @ParameterizedTest
    @CsvSource({"true,v1,1", "true,null,0", "false,v1,0"})
    void aVersionedBucketIsReportedOnce(String marker, String version, int warnings) throws IOException {
        answers = exchange -> {
            exchange.getResponseHeaders().add("x-amz-delete-marker", marker);
            exchange.getResponseHeaders().add("x-amz-version-id", version);
            send(exchange, 204, "");
        };
        var events = new ArrayDeque<SubstituteLoggingEvent>();
        var bucket = Bucket.connect(S3Location.parse(url, Map.of()), Map.of(), Bucket.Timeouts.DEFAULT);
        try (var logged = new S3Objects(bucket, new SubstituteLogger("s3", events, false))) {
            logged.delete("a");
            logged.delete("b");
        }
        assertThat(events)
                .hasSize(warnings)
                .allSatisfy(event -> assertThat(event.getMessage())
                        .contains("is versioned", "\"Prefix\":\"p/\"", "NoncurrentVersionExpiration"));
    }

    /** Amazon S3 User Guide, "Redirects and the Amazon S3 REST API"; the header is described at HeadBucket. */
    @ParameterizedTest
    @CsvSource({"301,PermanentRedirect", "307,TemporaryRedirect", "400,AuthorizationHeaderMalformed"})
    void aWrongRegionNamesTheRightOne(int status, String code) {
        answers = exchange -> {
            exchange.getResponseHeaders().add("x-amz-bucket-region", "eu-west-2");
            refuse(exchange, status, code);
        };
        assertThatThrownBy(() -> store.list("f", "", 1))
                .hasMessageContainingAll("the bucket is in the region eu-west-2", "region=eu-west-2");
    }

    /** Amazon S3 User Guide, "Virtual hosting of general purpose buckets". */
    @Test
    void theBucketCanBeInTheHostName() throws IOException {
        int port = server.getAddress().getPort();
        answers = exchange -> send(exchange, 200, EMPTY);
        try (var hosted = new S3Target()
                .open("s3://bucket/p?path-style=false&endpoint=http://s3.test:" + port, new SystemEnvironment())) {
            assertThat(hosted.directories("")).isEmpty();
        }
        assertThat(requests).singleElement().satisfies(request -> {
            assertThat(request.line()).startsWith("GET /?list-type=2").contains("prefix=p%2F");
            assertThat(request.headers()).containsEntry("host", "bucket.s3.test:" + port);
        });
    }

    /**
     * Amazon S3 API Reference, CompleteMultipartUpload: it "could take several minutes". Here it lasts until another
     * request, which has begun later, has timed out.
     */
    @Test
    void aCompletionMayTakeLongerThanOtherRequests() throws Exception {
        var brief = Duration.ofSeconds(1);
        var location = S3Location.parse(url, Map.of());
        try (var hasty = new S3Objects(
                Bucket.connect(location, Map.of(), new Bucket.Timeouts(brief, brief, Duration.ofMinutes(5))))) {
            var completions = new AtomicInteger();
            var over = new CompletableFuture<Boolean>();
            answers = exchange -> {
                if (exchange.getRequestMethod().equals("GET")) {
                    over.join();
                } else if (requests.getLast().line().matches("POST .*uploadId=u")) {
                    completions.incrementAndGet();
                    assertThatThrownBy(() -> hasty.list("f", "", 1)).isInstanceOf(IOException.class);
                }
                succeed(exchange);
            };
            try {
                while (completions.get() == 0) {
                    try {
                        hasty.put("large", out -> out.write(TWO_PARTS));
                    } catch (IOException e) {
                        assertThat(completions)
                                .as("only a part may time out: %s", e)
                                .hasValue(0);
                    }
                }
                assertThat(completions).hasValue(1);
            } finally {
                over.complete(true);
            }
        }
    }

    @Test
    void closingADownloadDoesNotWaitForTheRest() throws IOException {
        var closed = new CompletableFuture<Boolean>();
        answers = exchange -> {
            exchange.getResponseHeaders().add("ETag", "\"tag\"");
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().write(7);
            exchange.getResponseBody().flush();
            closed.join();
        };
        try (var in = store.get("o")) {
            assertThat(in.read()).isEqualTo(7);
        } finally {
            closed.complete(true);
        }
    }

    @Test
    void aBrokenDownloadIsNotTakenForTheEndOfTheObject() throws IOException {
        answers = exchange -> {
            exchange.getResponseHeaders().add("ETag", "\"tag\"");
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
        send(exchange, 200, "<Result><UploadId>u</UploadId><ETag>tag</ETag></Result>");
    }

    private static void refuse(HttpExchange exchange, int status, String code) throws IOException {
        send(exchange, status, "<Error><Code>" + code + "</Code><Message>no</Message></Error>");
    }

    private static void send(HttpExchange exchange, int status, String text) throws IOException {
        boolean empty = text.isEmpty() || exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(status, empty ? -1 : text.length());
        if (!empty) {
            exchange.getResponseBody().write(text.getBytes(StandardCharsets.UTF_8));
        }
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
