// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.frames.HeaderField;
import org.kvorum.sockets.HttpSyntax;

/** The headers of a request. Requests with equal headers share one object. */
final class RequestHead {
    private static final String CONTENT_TYPE = "application/grpc";
    private static final Set<String> PSEUDO = Set.of(":method", ":scheme", ":authority", ":path");
    private static final int TIMEOUT_DIGITS_MAX = 8;

    /** 146 years. The difference between two deadlines must fit into a {@code long}. */
    private static final long TIMEOUT_NANOS_MAX = Long.MAX_VALUE / 2;

    /** The objects of a field in the heap, approximately. */
    private static final int FIELD_BYTES = 160;

    private final Map<String, String> fields = new HashMap<>();
    private final String method;
    private final int bytes;
    private final long timeoutNanos;
    private final boolean gzip;
    private final boolean acceptsGzip;
    private final @Nullable String unknownEncoding;

    private final long contentLength;
    private final boolean validRequest;
    private final boolean validTrailers;

    RequestHead(List<HeaderField> fields) {
        int size = 0;
        boolean valid = true;
        boolean pseudo = false;
        boolean regular = false;
        StringJoiner cookies = null;
        for (var field : fields) {
            var name = field.name();
            var earlier = this.fields.put(name, field.value());
            if (name.startsWith(":")) {
                valid &= !regular && earlier == null && PSEUDO.contains(name);
                pseudo = true;
            } else {
                valid &= isAllowed(field, earlier);
                regular = true;
            }
            valid &= HttpSyntax.isValue(field.value());
            if (earlier != null && name.equals("cookie")) {
                // Clients may send each cookie in its own field.
                cookies = (cookies == null ? new StringJoiner("; ").add(earlier) : cookies).add(field.value());
            }
            size += FIELD_BYTES + name.length() + field.value().length();
        }
        if (cookies != null) {
            this.fields.put("cookie", cookies.toString());
        }
        this.bytes = size;
        var length = header("content-length");
        this.contentLength = length == null ? -1 : HttpSyntax.length(length, 10);
        this.validRequest = valid && hasTarget() && (length == null || contentLength >= 0);
        this.validTrailers = valid && !pseudo;
        var given = header(":path");
        this.method = given == null ? "" : given.startsWith("/") ? given.substring(1) : given;
        this.timeoutNanos = timeout(header("grpc-timeout"));
        var encoding = header("grpc-encoding");
        this.gzip = "gzip".equals(encoding);
        this.unknownEncoding = encoding == null || gzip || encoding.equals("identity") ? null : encoding;
        var accepted = header("grpc-accept-encoding");
        this.acceptsGzip = accepted != null && accepted.contains("gzip");
    }

    private static boolean isAllowed(HeaderField field, @Nullable String earlier) {
        var name = field.name();
        return switch (name) {
            case "connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade" -> false;
            case "te" -> field.value().equalsIgnoreCase("trailers");
            case "content-length" -> earlier == null || earlier.equals(field.value());
            default -> HttpSyntax.isToken(name) && name.equals(name.toLowerCase(Locale.ROOT));
        };
    }

    private boolean hasTarget() {
        if ("CONNECT".equals(header(":method"))) {
            return has(":authority") && header(":scheme") == null && header(":path") == null;
        }
        // Like grpc-go, accept a call without a scheme.
        return has(":method") && has(":path") && (has(":scheme") || isCall());
    }

    private boolean has(String name) {
        return !fields.getOrDefault(name, "").isEmpty();
    }

    /** Returns whether the fields can begin a request (RFC 9113, sections 8.2 and 8.3). */
    boolean isValidRequest() {
        return validRequest;
    }

    /** Returns whether the fields can end a request. */
    boolean isValidTrailers() {
        return validTrailers;
    }

    /** Returns the announced length of the body, -1 if there is none. */
    long contentLength() {
        return contentLength;
    }

    /** Returns the value of a header, the last one if there are several; {@code null} if there is none. */
    @Nullable
    String header(String name) {
        return fields.get(name);
    }

    Map<String, String> headers() {
        return fields;
    }

    /** Returns how much memory the headers use. */
    int bytes() {
        return bytes;
    }

    /** Returns whether the request is a gRPC call. */
    boolean isCall() {
        var type = header("content-type");
        return "POST".equals(header(":method")) && type != null && type.startsWith(CONTENT_TYPE);
    }

    /** Returns the path without its first slash. */
    String method() {
        return method;
    }

    /** Returns the time that the client waits for the end of the call; 0 if it has no limit. */
    long timeoutNanos() {
        return timeoutNanos;
    }

    /** Returns whether messages of the client may be compressed. */
    boolean gzip() {
        return gzip;
    }

    boolean acceptsGzip() {
        return acceptsGzip;
    }

    /** Returns the compression of the client's messages if it is not supported, otherwise {@code null}. */
    @Nullable
    String unknownEncoding() {
        return unknownEncoding;
    }

    /** Returns the nanoseconds of a value such as {@code 100m}. A malformed value is no limit. */
    private static long timeout(@Nullable String text) {
        if (text == null || text.length() < 2 || text.length() > TIMEOUT_DIGITS_MAX + 1) {
            return 0;
        }
        long value = 0;
        for (int i = 0; i < text.length() - 1; i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return 0;
            }
            value = 10 * value + digit;
        }
        var unit = switch (text.charAt(text.length() - 1)) {
            case 'H' -> TimeUnit.HOURS;
            case 'M' -> TimeUnit.MINUTES;
            case 'S' -> TimeUnit.SECONDS;
            case 'm' -> TimeUnit.MILLISECONDS;
            case 'u' -> TimeUnit.MICROSECONDS;
            default -> TimeUnit.NANOSECONDS;
        };
        // At least one nanosecond, because 0 means no limit.
        return Math.max(1, Math.min(TIMEOUT_NANOS_MAX, unit.toNanos(value)));
    }
}
