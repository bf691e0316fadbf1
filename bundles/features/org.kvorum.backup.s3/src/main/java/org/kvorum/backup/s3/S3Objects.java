// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.s3;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.kvorum.spi.backup.ObjectStore;
import org.kvorum.spi.backup.StoredObject;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.DeleteObjectResponse;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/** The objects below a prefix in a bucket. Thread-safe. */
final class S3Objects implements ObjectStore {
    /** Wrong credentials have the same status, but other codes. The last two are Google's. */
    private static final Set<String> FORBIDDEN =
            Set.of("AccessDenied", "RetentionPolicyNotMet", "ObjectUnderActiveHold");

    private final Bucket bucket;
    private final S3Location location;
    private final Logger log;
    private final AtomicBoolean versioned = new AtomicBoolean();

    S3Objects(Bucket bucket) {
        this(bucket, LoggerFactory.getLogger(S3Objects.class));
    }

    S3Objects(Bucket bucket, Logger log) {
        this.log = log;
        this.bucket = bucket;
        this.location = bucket.location();
    }

    static ObjectStore connect(S3Location location, Map<String, String> variables) throws IOException {
        return new S3Objects(Bucket.connect(location, variables, Bucket.Timeouts.DEFAULT));
    }

    @Override
    public void put(String name, Content content) throws IOException {
        var upload = new Upload(bucket, name);
        Closeable cleanup = upload::abortIfUnfinished;
        try (cleanup) {
            content.writeTo(upload);
            upload.finish();
        }
    }

    @Override
    public InputStream get(String name) throws IOException {
        try {
            return bucket.call("read", name, s3 -> {
                var body = s3.getObject(get -> get.bucket(location.bucket()).key(location.prefix() + name));
                // A store on a file system has no ETag for a file that was copied in.
                if (body.response().eTag() == null && body.response().lastModified() == null) {
                    body.abort();
                    throw S3Errors.malformed("it has neither ETag nor Last-Modified");
                }
                return new Download(name, body);
            });
        } catch (IOException e) {
            if (S3Errors.code(e).equals("NoSuchKey")) {
                throw new NoSuchFileException(location.describe(name), null, "no such object");
            }
            throw e;
        }
    }

    @Override
    public List<StoredObject> list(String directory, String after, int countMax) throws IOException {
        var prefix = prefixOf(directory);
        var request = ListObjectsV2Request.builder().startAfter(after.isEmpty() ? null : prefix + after);
        var found = new ArrayList<StoredObject>();
        // A response may be short, for example because directories count for its length.
        for (boolean more = true; more && found.size() < countMax; ) {
            var page = page(directory, request.maxKeys(countMax - found.size()));
            for (var object : page.contents()) {
                // Some tools mark a directory with an object of its name.
                if (!object.key().endsWith("/")) {
                    found.add(new StoredObject(object.key().substring(prefix.length()), object.size()));
                }
            }
            more = page.isTruncated();
            request.startAfter(null).continuationToken(page.nextContinuationToken());
        }
        return found;
    }

    @Override
    public List<String> directories(String parent) throws IOException {
        int start = prefixOf(parent).length();
        var request = ListObjectsV2Request.builder();
        var found = new ArrayList<String>();
        for (boolean more = true; more; ) {
            var page = page(parent, request);
            for (var directory : page.commonPrefixes()) {
                found.add(directory.prefix().substring(start, directory.prefix().length() - 1));
            }
            more = page.isTruncated();
            request.continuationToken(page.nextContinuationToken());
        }
        return found;
    }

    private String prefixOf(String directory) {
        return location.prefix() + (directory.isEmpty() ? "" : directory + "/");
    }

    /** Only a well-formed listing shows that an object is absent. */
    private ListObjectsV2Response page(String directory, ListObjectsV2Request.Builder request) throws IOException {
        var prefix = prefixOf(directory);
        return bucket.call("list", directory, s3 -> {
            var page = s3.listObjectsV2(request.bucket(location.bucket())
                    .prefix(prefix)
                    .delimiter("/")
                    .build());
            S3Errors.required(page.name(), "bucket name");
            if (S3Errors.required(page.isTruncated(), "IsTruncated")) {
                S3Errors.required(page.nextContinuationToken(), "NextContinuationToken");
            }
            page.contents().forEach(object -> S3Errors.required(object.size(), "Size"));
            if (!Stream.concat(
                            page.contents().stream().map(S3Object::key),
                            page.commonPrefixes().stream().map(CommonPrefix::prefix))
                    .allMatch(key -> key != null && key.startsWith(prefix))) {
                throw S3Errors.malformed("it lists another prefix");
            }
            return page;
        });
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            noteVersioning(bucket.call(
                    "delete",
                    name,
                    s3 -> s3.deleteObject(
                            delete -> delete.bucket(location.bucket()).key(location.prefix() + name))));
        } catch (IOException e) {
            if (FORBIDDEN.contains(S3Errors.code(e))) {
                throw new AccessDeniedException(location.describe(name), null, S3Errors.code(e));
            }
            if (!S3Errors.code(e).equals("NoSuchKey")) {
                throw e;
            }
        }
    }

    /** While versioning is suspended, the marker has the version {@code null}, and replaces the object. */
    private void noteVersioning(DeleteObjectResponse deletion) {
        if (Boolean.TRUE.equals(deletion.deleteMarker())
                && !"null".equals(deletion.versionId())
                && !versioned.getAndSet(true)) {
            var rule = """
                    {"Rules":[{"ID":"kvorum","Status":"Enabled","Filter":{"Prefix":"PREFIX"},\
                    "NoncurrentVersionExpiration":{"NoncurrentDays":7},\
                    "Expiration":{"ExpiredObjectDeleteMarker":true},\
                    "AbortIncompleteMultipartUpload":{"DaysAfterInitiation":1}}]}""".replace("PREFIX", location.prefix());
            log.atWarn()
                    .addKeyValue("target", location.toString())
                    .addKeyValue("lifecycle-configuration", rule)
                    .log("the backup bucket is versioned, so deleting expired objects frees no space without a"
                            + " lifecycle rule for noncurrent versions");
        }
    }

    @Override
    public void close() {
        bucket.close();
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
            this.missingBytes = Objects.requireNonNullElse(body.response().contentLength(), -1L);
        }

        @Override
        public int read() throws IOException {
            var one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            try {
                bucket.requireOpen();
                int count = body.read(bytes, offset, length);
                if (count < 0 && missingBytes > 0) {
                    throw new EOFException("the connection was closed before the end of the object");
                }
                missingBytes -= Math.max(0, count);
                return count;
            } catch (IOException | SdkException | UncheckedIOException e) {
                throw bucket.failure("read", name, e);
            }
        }

        @Override
        public void close() throws IOException {
            // Closing would read the rest, to keep the connection.
            if (missingBytes != 0) {
                body.abort();
            } else {
                body.close();
            }
        }
    }
}
