// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.s3;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.kvorum.spi.backup.ObjectStore;
import org.kvorum.spi.backup.StoredObject;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/** The objects below a prefix in a bucket. Thread-safe. */
final class S3Objects implements ObjectStore {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

    /** For one request with all its attempts. A socket has no timeout for writing, so this also ends a stuck upload. */
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);

    private static final int ATTEMPTS = 3;

    private final S3Location location;
    private final ScheduledExecutorService timer;
    private final AbortableHttp http;
    private final S3Client client;

    private S3Objects(S3Location location) {
        this.location = location;
        this.timer = newTimer();
        this.http = new AbortableHttp(UrlConnectionHttpClient.builder()
                .connectionTimeout(CONNECT_TIMEOUT)
                .socketTimeout(READ_TIMEOUT)
                .build());
        var builder = S3Client.builder()
                .httpClient(http)
                // not the shared instance, which closing this client would close
                .credentialsProvider(DefaultCredentialsProvider.builder().build())
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .forcePathStyle(location.pathStyle())
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false))
                .overrideConfiguration(calls -> calls.apiCallTimeout(CALL_TIMEOUT)
                        .scheduledExecutorService(timer)
                        .retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(ATTEMPTS)
                                .build()));
        if (!location.endpoint().isEmpty()) {
            builder.endpointOverride(URI.create(location.endpoint()));
        }
        if (!location.region().isEmpty()) {
            builder.region(Region.of(location.region()));
        }
        this.client = builder.build();
    }

    /** Creates the client. Sends no request to the store, but may query the instance metadata for the region. */
    static ObjectStore connect(S3Location location) throws IOException {
        try {
            return new S3Objects(location);
        } catch (SdkException | IllegalArgumentException e) {
            throw new IOException("cannot use " + location + ": " + reason(e), e);
        }
    }

    /** The SDK needs its own executor kind. Its thread ends when it is idle, so it is never shut down. */
    private static ScheduledExecutorService newTimer() {
        var timer = new ScheduledThreadPoolExecutor(1, task -> {
            var thread = new Thread(task, "kvorum-s3");
            thread.setDaemon(true);
            return thread;
        });
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(5, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }

    @Override
    public void put(String name, Content content) throws IOException {
        var upload = new Upload(client, location.bucket(), location.prefix() + name, e -> failure("write", name, e));
        Closeable cleanup = upload::abortIfUnfinished;
        try (cleanup) {
            content.writeTo(upload);
            upload.finish();
        }
    }

    @Override
    public InputStream get(String name) throws IOException {
        try {
            return new Download(
                    name, client.getObject(get -> get.bucket(location.bucket()).key(location.prefix() + name)));
        } catch (NoSuchKeyException e) {
            throw new NoSuchFileException(location.describe(name), null, "no such object");
        } catch (SdkException | UncheckedIOException e) {
            throw failure("read", name, e);
        }
    }

    @Override
    public List<StoredObject> list(String directory, String after, int countMax) throws IOException {
        var prefix = location.prefix() + (directory.isEmpty() ? "" : directory + "/");
        var request = ListObjectsV2Request.builder()
                .bucket(location.bucket())
                .prefix(prefix)
                .delimiter("/")
                .startAfter(after.isEmpty() ? null : prefix + after);
        var found = new ArrayList<StoredObject>();
        try {
            // A response may be short, for example because directories count for its length.
            for (boolean more = true; more && found.size() < countMax; ) {
                var page = client.listObjectsV2(
                        request.maxKeys(countMax - found.size()).build());
                for (var object : page.contents()) {
                    // Some tools mark a directory with an object of its name.
                    if (!object.key().endsWith("/")) {
                        found.add(new StoredObject(object.key().substring(prefix.length()), object.size()));
                    }
                }
                more = page.nextContinuationToken() != null && Boolean.TRUE.equals(page.isTruncated());
                request.startAfter(null).continuationToken(page.nextContinuationToken());
            }
        } catch (SdkException | UncheckedIOException e) {
            throw failure("list", directory, e);
        }
        return found;
    }

    @Override
    public List<String> directories(String parent) throws IOException {
        var root = location.prefix() + (parent.isEmpty() ? "" : parent + "/");
        var request = ListObjectsV2Request.builder()
                .bucket(location.bucket())
                .prefix(root)
                .delimiter("/");
        try {
            return client.listObjectsV2Paginator(request.build()).commonPrefixes().stream()
                    .map(directory -> directory
                            .prefix()
                            .substring(root.length(), directory.prefix().length() - 1))
                    .toList();
        } catch (SdkException | UncheckedIOException e) {
            throw failure("list", parent, e);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            client.deleteObject(delete -> delete.bucket(location.bucket()).key(location.prefix() + name));
        } catch (SdkException | UncheckedIOException e) {
            // Wrong credentials have the same status as a missing permission, but other codes.
            if (code(e).equals("AccessDenied")) {
                throw new AccessDeniedException(location.describe(name), null, reason(e));
            }
            if (!code(e).equals("NoSuchKey")) {
                throw failure("delete", name, e);
            }
        }
    }

    @Override
    public void close() {
        if (http.refuseMore()) {
            timer.execute(() -> {
                http.close();
                client.close();
            });
        }
    }

    private IOException failure(String subcommand, String name, Exception cause) {
        var reason = http.isClosed() ? "the backup target is closed" : reason(cause);
        return new IOException("cannot " + subcommand + " " + location.describe(name) + ": " + reason, cause);
    }

    /** Returns the error code of the store; empty if it has sent none. */
    private static String code(Exception failure) {
        return failure instanceof AwsServiceException response && response.awsErrorDetails() != null
                ? Objects.requireNonNullElse(response.awsErrorDetails().errorCode(), "")
                : "";
    }

    private static String reason(Exception failure) {
        var message = String.valueOf(failure.getMessage());
        if (message.startsWith("Unable to load credentials")) {
            return "no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use a profile, a web"
                    + " identity or an instance role (" + message + ")";
        }
        if (message.startsWith("Unable to load region")) {
            return "no region; add ?region=NAME to the URL, or set AWS_REGION";
        }
        if (failure.getCause() instanceof UnknownHostException unknown) {
            return "unknown host " + unknown.getMessage();
        }
        return code(failure).isEmpty() ? message : code(failure) + ": " + message;
    }

    /**
     * The body of an object. A connection that ends early is an error, so that the object is not mistaken for a
     * truncated one.
     */
    private final class Download extends InputStream {
        private final String name;
        private final ResponseInputStream<GetObjectResponse> body;
        private long missingBytes;

        Download(String name, ResponseInputStream<GetObjectResponse> body) {
            this.name = name;
            this.body = body;
            this.missingBytes = Objects.requireNonNullElse(body.response().contentLength(), 0L);
        }

        @Override
        public int read() throws IOException {
            var one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            try {
                int count = http.isClosed() ? -1 : body.read(bytes, offset, length);
                if (count < 0 && (missingBytes > 0 || http.isClosed())) {
                    throw new EOFException("the connection was closed before the end of the object");
                }
                missingBytes -= Math.max(0, count);
                return count;
            } catch (IOException | SdkException | UncheckedIOException e) {
                throw failure("read", name, e);
            }
        }

        @Override
        public void close() throws IOException {
            body.close();
        }
    }
}
