// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/**
 * The stream into one new object. A small object is sent with one request; a large one in parts, of which one is in
 * memory. Not thread-safe.
 */
final class Upload extends OutputStream {
    /** With the 10,000 parts that S3 allows, an object can have 78 GiB. */
    private static final int PART_BYTES = 8 << 20;

    private static final int FIRST_BYTES = 16 << 10;

    private final Bucket connection;
    private final String name;
    private final String bucket;
    private final String key;
    private final List<CompletedPart> parts = new ArrayList<>();
    private byte[] buffer = new byte[FIRST_BYTES];
    private int size;

    /** The id of the multipart upload, from its beginning until it is complete. */
    private @Nullable String unfinished;

    private long totalBytes;

    Upload(Bucket connection, String name) {
        this.connection = connection;
        this.name = name;
        this.bucket = connection.location().bucket();
        this.key = connection.location().prefix() + name;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            if (size == PART_BYTES) {
                sendPart();
            } else if (size == buffer.length) {
                buffer = Arrays.copyOf(buffer, 2 * size);
            }
            int count = Math.min(length - done, buffer.length - size);
            System.arraycopy(bytes, offset + done, buffer, size, count);
            size += count;
            done += count;
        }
        totalBytes += length;
    }

    /** Sends the rest, and makes the object visible. */
    void finish() throws IOException {
        try {
            if (unfinished == null) {
                connection.call("write", name, s3 -> {
                    var response =
                            s3.putObject(put -> put.bucket(bucket).key(key).contentMD5(md5()), body());
                    return S3Errors.required(response.eTag(), "ETag");
                });
            } else {
                complete();
            }
        } catch (IOException e) {
            // After a lost response, the retry finds an object that it may not overwrite, or no upload any more.
            if (!S3Errors.isRefusal(e) || !exists(e)) {
                throw e;
            }
        }
    }

    private void complete() throws IOException {
        sendPart();
        connection.complete(name, s3 -> {
            var response = s3.completeMultipartUpload(
                    end -> end.bucket(bucket).key(key).uploadId(unfinished).multipartUpload(all -> all.parts(parts)));
            return S3Errors.required(response.eTag() == null ? response.key() : response.eTag(), "ETag");
        });
        unfinished = null;
    }

    /** A name never has two different contents, so the size is enough to recognize the object. */
    private boolean exists(IOException refusal) {
        try {
            var object = connection.call(
                    "read",
                    name,
                    s3 -> s3.headObject(head -> head.bucket(bucket).key(key)));
            return object.eTag() != null && Objects.equals(object.contentLength(), totalBytes);
        } catch (IOException e) {
            refusal.addSuppressed(e);
            return false;
        }
    }

    /** Removes the parts of an upload that has failed. */
    void abortIfUnfinished() throws IOException {
        if (unfinished == null) {
            return;
        }
        try {
            connection.cleanUp(
                    name,
                    s3 -> s3.abortMultipartUpload(
                            abort -> abort.bucket(bucket).key(key).uploadId(unfinished)));
        } catch (IOException e) {
            if (!S3Errors.code(e).equals("NoSuchUpload")) {
                throw e;
            }
        }
    }

    private void sendPart() throws IOException {
        if (unfinished == null) {
            unfinished = connection.call("write", name, s3 -> {
                var response =
                        s3.createMultipartUpload(begin -> begin.bucket(bucket).key(key));
                return S3Errors.required(response.uploadId(), "UploadId");
            });
        }
        int number = parts.size() + 1;
        var tag = connection.call("write", name, s3 -> {
            var response = s3.uploadPart(
                    part -> part.bucket(bucket)
                            .key(key)
                            .uploadId(unfinished)
                            .partNumber(number)
                            .contentMD5(md5()),
                    body());
            return S3Errors.required(response.eTag(), "ETag");
        });
        parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
        size = 0;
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
