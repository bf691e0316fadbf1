// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.s3;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** The connections to a bucket, with their timeouts. Thread-safe. */
final class Bucket implements AutoCloseable {
    private static final int ATTEMPTS = 3;

    /** Short, because a member that stops waits for it. */
    private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The time limits.
     *
     * @param read for the next byte of a response
     * @param call for one request with all its attempts. A socket has no timeout for writing, so this also ends a stuck
     *     upload
     * @param completion replaces both while the store assembles the parts of an object
     */
    record Timeouts(Duration read, Duration call, Duration completion) {
        static final Timeouts DEFAULT =
                new Timeouts(Duration.ofSeconds(20), Duration.ofMinutes(1), Duration.ofMinutes(15));
    }

    private final S3Location location;
    private final HttpClients http;
    private final Timeouts timeouts;
    private final ScheduledExecutorService timer = newTimer();

    /** Not the shared instance, which closing a client would close. */
    private final DefaultCredentialsProvider credentials =
            DefaultCredentialsProvider.builder().build();

    private final Set<SdkHttpClient> pools = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final S3Client client;

    private Bucket(S3Location location, Map<String, String> variables, Timeouts timeouts) {
        this.location = location;
        this.http = new HttpClients(variables);
        this.timeouts = timeouts;
        var pool = newPool(timeouts.read);
        pools.add(pool);
        this.client = newClient(pool, timeouts.call, location.region().isEmpty() ? null : Region.of(location.region()));
    }

    /** Creates the client. Sends no request to the store, but may query the instance metadata for the region. */
    static Bucket connect(S3Location location, Map<String, String> variables, Timeouts timeouts) throws IOException {
        try {
            return new Bucket(location, variables, timeouts);
        } catch (RuntimeException e) {
            throw new IOException("cannot use " + location + ": " + S3Errors.reason(e, location.region()), e);
        }
    }

    private SdkHttpClient newPool(Duration readTimeout) {
        return http.createHttpClientBuilder().socketTimeout(readTimeout).build();
    }

    private S3Client newClient(SdkHttpClient pool, Duration callTimeout, @Nullable Region region) {
        var builder = S3Client.builder()
                .httpClient(pool)
                .credentialsProvider(credentials)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .forcePathStyle(location.pathStyle())
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false))
                .overrideConfiguration(calls -> calls.apiCallTimeout(callTimeout)
                        .scheduledExecutorService(timer)
                        .retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(ATTEMPTS)
                                .build()));
        if (!location.endpoint().isEmpty()) {
            builder.endpointOverride(URI.create(location.endpoint()));
        }
        if (region != null) {
            builder.region(region);
        }
        return builder.build();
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

    S3Location location() {
        return location;
    }

    private Region region() {
        return client.serviceClientConfiguration().region();
    }

    /**
     * Sends a request. {@link S3Errors#code} tells the store's error code from the exception.
     *
     * @param verb what it does to the object or directory {@code name}, for the message of a failure
     */
    <T> T call(String verb, String name, Function<S3Client, T> request) throws IOException {
        return explained(verb, name, () -> {
            requireOpen();
            return request.apply(client);
        });
    }

    /** Like {@link #call}, for the completion of a multipart upload, which can take minutes. */
    <T> T complete(String name, Function<S3Client, T> request) throws IOException {
        return explained("write", name, () -> {
            var pool = newPool(timeouts.completion);
            pools.add(pool);
            try (pool) {
                requireOpen();
                return request.apply(newClient(pool, timeouts.completion, region()));
            } finally {
                pools.remove(pool);
            }
        });
    }

    /** Like {@link #call}, but also works after {@link #close}. */
    <T> T cleanUp(String name, Function<S3Client, T> request) throws IOException {
        return explained("write", name, () -> {
            try (var pool = newPool(CLEANUP_TIMEOUT)) {
                return request.apply(newClient(pool, CLEANUP_TIMEOUT, region()));
            }
        });
    }

    /** The SDK passes on the unchecked exceptions of its HTTP client and of the sources of credentials. */
    private <T> T explained(String verb, String name, Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (RuntimeException e) {
            throw failure(verb, name, e);
        }
    }

    IOException failure(String verb, String name, Exception cause) {
        var reason = closed.get() ? "the backup target is closed" : S3Errors.reason(cause, region().id());
        return new IOException("cannot " + verb + " " + location.describe(name) + ": " + reason, cause);
    }

    void requireOpen() {
        if (closed.get()) {
            throw SdkClientException.create("closed");
        }
    }

    /** Ends the running requests, without blocking. */
    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            timer.execute(() -> {
                pools.forEach(SdkHttpClient::close);
                client.close();
            });
        }
    }
}
