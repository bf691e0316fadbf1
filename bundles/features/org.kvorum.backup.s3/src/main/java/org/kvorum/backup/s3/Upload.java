// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/**
 * The stream into one new object. A small object is sent with one request; a large one in parts, of which one is in
 * memory. Not thread-safe.
 */
final class Upload extends OutputStream {
    /** With the 10,000 parts that S3 allows, an object can have 78 GiB. */
    private static final int PART_BYTES = 8 << 20;

    private static final int FIRST_BYTES = 16 << 10;

    /** Short, because a member that stops waits for it. */
    private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(2);

    private final S3Client client;
    private final String bucket;
    private final String key;
    private final Function<RuntimeException, IOException> failure;
    private final List<CompletedPart> parts = new ArrayList<>();
    private byte[] buffer = new byte[FIRST_BYTES];
    private int size;

    /** The id of the multipart upload, from its beginning until it is complete. */
    private @Nullable String unfinished;

    /** Creates the stream; {@code failure} explains an exception of the SDK. */
    Upload(S3Client client, String bucket, String key, Function<RuntimeException, IOException> failure) {
        this.client = client;
        this.bucket = bucket;
        this.key = key;
        this.failure = failure;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            if (size == PART_BYTES) {
                send(this::sendPart);
            } else if (size == buffer.length) {
                buffer = Arrays.copyOf(buffer, 2 * size);
            }
            int count = Math.min(length - done, buffer.length - size);
            System.arraycopy(bytes, offset + done, buffer, size, count);
            size += count;
            done += count;
        }
    }

    /** Sends the rest, and makes the object visible. */
    void finish() throws IOException {
        if (unfinished == null) {
            send(() -> client.putObject(put -> put.bucket(bucket).key(key).contentMD5(md5()), body()));
            return;
        }
        send(this::sendPart);
        send(() -> client.completeMultipartUpload(
                end -> end.bucket(bucket).key(key).uploadId(unfinished).multipartUpload(all -> all.parts(parts))));
        unfinished = null;
    }

    /** Removes the parts of an upload that has failed. */
    void abortIfUnfinished() throws IOException {
        if (unfinished != null) {
            send(() -> client.abortMultipartUpload(abort -> abort.bucket(bucket)
                    .key(key)
                    .uploadId(unfinished)
                    .overrideConfiguration(call -> call.apiCallTimeout(ABORT_TIMEOUT))));
        }
    }

    private void sendPart() {
        if (unfinished == null) {
            unfinished = client.createMultipartUpload(
                            begin -> begin.bucket(bucket).key(key))
                    .uploadId();
        }
        int number = parts.size() + 1;
        var response = client.uploadPart(
                part -> part.bucket(bucket)
                        .key(key)
                        .uploadId(unfinished)
                        .partNumber(number)
                        .contentMD5(md5()),
                body());
        parts.add(
                CompletedPart.builder().partNumber(number).eTag(response.eTag()).build());
        size = 0;
    }

    private void send(Runnable request) throws IOException {
        try {
            request.run();
        } catch (SdkException | UncheckedIOException e) {
            throw failure.apply(e);
        }
    }

    /** Unlike the other ways to make a body, this one does not copy the buffer. */
    private RequestBody body() {
        return RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(buffer, 0, size), size, "application/octet-stream");
    }

    private String md5() {
        try {
            var digest = MessageDigest.getInstance("MD5");
            digest.update(buffer, 0, size);
            return Base64.getEncoder().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("S3 requires MD5", e);
        }
    }
}
