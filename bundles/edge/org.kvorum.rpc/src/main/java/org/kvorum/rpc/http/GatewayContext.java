// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.http;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Call;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.rpc.call.CallGate;
import org.kvorum.rpc.call.ClientMemory;
import org.kvorum.rpc.call.MountedMethod;
import org.kvorum.rpc.call.RequestBytes;
import org.kvorum.sockets.AddressText;

/** The context of an HTTP call: the headers are its metadata, and the end of the connection cancels it. */
final class GatewayContext implements RpcContext {
    private static final int SHORT_BYTES = 4 * 1024;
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

    private final HttpExchange exchange;
    private final CallGate gate;
    private final Call counted;
    private final @Nullable Duration timeout;
    private final List<Runnable> onCancel = new ArrayList<>();
    private final ClientMemory.@Nullable Claim claim;
    private boolean cancelled;

    /** The memory of the last request; event loop only. */
    private long requestBytes;

    /** Whether there is a request that a handler may keep; event loop only. */
    private boolean converted;

    private @Nullable Runnable stopDeadline;

    /**
     * Reads the headers.
     *
     * @throws RpcException if the timeout is invalid
     */
    GatewayContext(HttpExchange exchange, MountedMethod mounted, CallGate gate) {
        this.exchange = exchange;
        this.gate = gate;
        this.counted = mounted.newCall("", exchange::remoteAddress);
        var text = exchange.headers().get("Grpc-Timeout");
        var given = text == null || text.isEmpty() ? Duration.ZERO : timeout(text);
        // As in etcd's gateway, zero means no limit.
        this.timeout = given.isZero() ? null : given;
        var memory = exchange.memory();
        gate.introduce(memory, this, null);
        this.claim = memory == null ? null : memory.claim();
    }

    @Override
    public boolean hold(long bytes) {
        return claim == null || claim.hold(bytes);
    }

    /**
     * Converts a request, and counts its memory until the next one or {@link #release}.
     *
     * @throws RpcException if it is too large, or there is not enough memory
     */
    Bytes convert(MethodDescriptor method, Bytes json, int bytesMax) throws InvalidProtocolBufferException {
        count((long) JsonRequest.COPIES * json.length());
        var request = JsonRequest.encode(method.getInputType(), json);
        if (request.length() > bytesMax) {
            throw Gateway.tooLarge(request.length(), bytesMax);
        }
        count(RequestBytes.of(method.getService().getFullName() + "/" + method.getName(), request));
        converted = true;
        return request;
    }

    /** A short request is not counted, so that it is served also when memory is short. */
    private void count(long bytes) {
        long counted = bytes <= SHORT_BYTES ? 0 : bytes;
        if (counted != requestBytes && !hold(counted - requestBytes)) {
            throw ClientMemory.usedUp();
        }
        requestBytes = counted;
    }

    /** Continues to count the request of a client that has left, until the handler answers. */
    void abandon() {
        if (claim != null && converted) {
            claim.abandon(RequestBytes.CALL_BYTES);
        }
    }

    /** Releases the memory of the call. */
    void release() {
        if (claim != null) {
            claim.close();
        }
    }

    @Override
    public Optional<String> metadata(String name) {
        var headers = exchange.headers();
        var given = headers.get("Grpc-Metadata-" + name);
        if (given == null && name.equals("authorization")) {
            given = headers.get(HttpHeaderNames.AUTHORIZATION);
        }
        if (given == null && name.startsWith(PREFIX)) {
            var standard = name.substring(PREFIX.length());
            given = STANDARD_HEADERS.contains(standard) ? headers.get(standard) : null;
        }
        if (given == null && name.equals("x-forwarded-host")) {
            given = headers.get(HttpHeaderNames.HOST);
        }
        if (given == null && name.equals("x-forwarded-for")) {
            given = AddressText.host(exchange.remoteAddress());
        }
        return Optional.ofNullable(given);
    }

    /** A certificate does not identify users of the gateway, because in etcd it would be that of the gateway itself. */
    @Override
    public Caller caller() {
        return gate.identify(this, null).in(counted);
    }

    /** Returns the call as the member knows it. */
    Call counted() {
        return counted;
    }

    @Override
    public String remoteAddress() {
        return exchange.remoteAddress();
    }

    @Override
    public void onCancel(Runnable action) {
        synchronized (this) {
            if (!cancelled) {
                onCancel.add(action);
                return;
            }
        }
        action.run();
    }

    @Override
    public synchronized boolean isCancelled() {
        return cancelled;
    }

    /** Marks the call as canceled. Returns {@code false} if it was canceled before. */
    boolean cancel() {
        List<Runnable> actions;
        synchronized (this) {
            if (cancelled) {
                return false;
            }
            cancelled = true;
            actions = List.copyOf(onCancel);
        }
        ended();
        actions.forEach(Runnable::run);
        return true;
    }

    /** Runs the action and cancels the call when the client's timeout has passed. */
    void startDeadline(Runnable expired) {
        if (timeout != null) {
            stopDeadline = exchange.later(timeout, () -> {
                expired.run();
                cancel();
            });
        }
    }

    /** Stops the timeout, because the call was answered. */
    void ended() {
        var stop = stopDeadline;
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
