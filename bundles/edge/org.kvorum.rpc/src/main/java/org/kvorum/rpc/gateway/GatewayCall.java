// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.gateway;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.grpc.CallContext;
import org.kvorum.http.grpc.MountedMethod;
import org.kvorum.http.web.HttpBody;
import org.kvorum.http.web.HttpExchange;

/**
 * The common part of unary calls and streams: the headers are its metadata, and the end of the connection cancels it.
 */
abstract sealed class GatewayCall extends CallContext implements HttpBody permits GatewayUnary, GatewayStream {
    private static final int SHORT_BYTES = 4 * 1024;

    /** Base64 makes values a third longer, and the names of the fields make short pairs several times as long. */
    private static final int JSON_EXPANSION = 2;

    private static final String PREFIX = "grpcgateway-";
    private static final Set<String> STANDARD_HEADERS = Set.of(
            "accept",
            "accept-charset",
            "accept-language",
            "accept-ranges",
            "authorization",
            "cache-control",
            "content-type",
            "cookie",
            "date",
            "expect",
            "from",
            "host",
            "if-match",
            "if-modified-since",
            "if-none-match",
            "if-schedule-tag-match",
            "if-unmodified-since",
            "max-forwards",
            "origin",
            "pragma",
            "referer",
            "user-agent",
            "via",
            "warning");

    final HttpExchange exchange;
    final MountedMethod mounted;
    final MethodDescriptor descriptor;
    final JsonGateway gateway;
    private final @Nullable Duration timeout;

    /** The memory of the last request; event loop only. */
    private long requestBytes;

    /** Whether there is a request that a handler may keep; event loop only. */
    private boolean converted;

    private @Nullable Runnable cancelTimer;

    /**
     * Reads the headers.
     *
     * @throws RpcException if the timeout is invalid
     */
    GatewayCall(
            HttpExchange exchange,
            MountedMethod mounted,
            MethodDescriptor descriptor,
            JsonGateway gateway,
            @Nullable String certificateUser) {
        super(
                mounted,
                gateway.interceptor,
                exchange.memory(),
                JSON_EXPANSION,
                certificateUser,
                exchange::remoteAddress);
        this.exchange = exchange;
        this.mounted = mounted;
        this.descriptor = descriptor;
        this.gateway = gateway;
        var text = exchange.requestHeader("Grpc-Timeout");
        var given = text == null || text.isEmpty() ? Duration.ZERO : timeout(text);
        // As in etcd's gateway, zero means no limit.
        this.timeout = given.isZero() ? null : given;
    }

    /**
     * Converts a request, and counts its memory until the next one or {@link #release}.
     *
     * @throws RpcException if it is too large, or there is not enough memory
     */
    Bytes convert(Bytes json) throws InvalidProtocolBufferException {
        count((long) JsonRequest.COPIES * json.length());
        var request = JsonRequest.encode(descriptor.getInputType(), json);
        if (request.length() > gateway.requestBytesMax) {
            throw JsonGateway.tooLarge(request.length(), gateway.requestBytesMax);
        }
        count(gateway.interceptor.decodedBytes(mounted, request));
        converted = true;
        received(request.length());
        return request;
    }

    /** A short request is not counted, so that it is served also when memory is short. */
    private void count(long bytes) {
        long counted = bytes <= SHORT_BYTES ? 0 : bytes;
        var refusal = counted == requestBytes ? null : holdOrRefuse(counted - requestBytes);
        if (refusal != null) {
            throw refusal;
        }
        requestBytes = counted;
    }

    /** Continues to count the request of a client that has left, until the handler responds. */
    void abandon() {
        if (converted) {
            abandon(0);
        }
    }

    @Override
    public Optional<String> metadata(String name) {
        var given = exchange.requestHeader("Grpc-Metadata-" + name);
        if (given == null && name.equals("authorization")) {
            given = exchange.requestHeader(name);
        }
        if (given == null && name.startsWith(PREFIX)) {
            var standard = name.substring(PREFIX.length());
            given = STANDARD_HEADERS.contains(standard) ? exchange.requestHeader(standard) : null;
        }
        if (given == null && name.equals("x-forwarded-host")) {
            given = exchange.requestHeader("host");
        }
        if (given == null && name.equals("x-forwarded-for")) {
            given = counted().remoteHost();
        }
        return Optional.ofNullable(given);
    }

    /** Begins the call, before its body arrives. */
    abstract void open();

    /** Passes the error to the action and cancels the call when the client's timeout has passed. */
    void startDeadline(Consumer<RpcException> expired) {
        if (timeout != null) {
            cancelTimer = exchange.later(timeout, () -> {
                expired.accept(new RpcException(StatusCode.DEADLINE_EXCEEDED, "context deadline exceeded"));
                cancel();
            });
            onCancel(this::stopDeadline);
        }
    }

    /** Stops the timeout, because the call was answered. */
    void stopDeadline() {
        var stop = cancelTimer;
        if (stop != null) {
            stop.run();
        }
    }

    private static Duration timeout(String text) {
        try {
            long amount = Long.parseLong(text.substring(0, text.length() - 1));
            return switch (text.charAt(text.length() - 1)) {
                case 'H' -> Duration.ofHours(amount);
                case 'M' -> Duration.ofMinutes(amount);
                case 'S' -> Duration.ofSeconds(amount);
                case 'm' -> Duration.ofMillis(amount);
                case 'u' -> Duration.ofNanos(Math.multiplyExact(amount, 1_000L));
                case 'n' -> Duration.ofNanos(amount);
                default -> throw new RpcException(StatusCode.INVALID_ARGUMENT, "invalid grpc-timeout: " + text);
            };
        } catch (NumberFormatException | ArithmeticException e) {
            throw new RpcException(StatusCode.INVALID_ARGUMENT, "invalid grpc-timeout: " + text);
        }
    }
}
