// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.call;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.SlowRequests;
import org.kvorum.api.rpc.SlowRequests.SlowRequest;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestText;
import org.kvorum.command.TxnRequest;
import org.kvorum.concurrent.Ticker;
import org.kvorum.support.LogThrottle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs slow unary calls, with keys but never with values. Thread-safe. */
public final class SlowCalls implements SlowRequests {
    private static final Logger LOG = LoggerFactory.getLogger(SlowCalls.class);

    private static final int KEPT_MAX = 50;

    private final Deque<SlowRequest> latest = new ArrayDeque<>();
    private final LogThrottle throttle;
    private volatile long thresholdNanos;
    private final InstantSource clock;

    /** Creates a log of the calls that take longer than the threshold. */
    public SlowCalls(Duration threshold, InstantSource clock, Ticker ticker) {
        this.throttle = new LogThrottle(ticker);
        this.thresholdNanos = threshold.toNanos();
        this.clock = clock;
    }

    /** Returns the threshold in nanoseconds. */
    long thresholdNanos() {
        return thresholdNanos;
    }

    /** Changes the threshold. */
    public void threshold(Duration threshold) {
        thresholdNanos = threshold.toNanos();
    }

    /** Logs a call and keeps it for {@link #latest}, unless very many calls are slow. */
    void warn(String method, RpcContext context, long nanos, Bytes request, int responseBytes) {
        if (isOwnStatusRequest(method, context) || !throttle.allows()) {
            return;
        }
        var start = clock.instant().minusNanos(nanos);
        var duration = Duration.ofNanos(nanos);
        var content = read(() -> content(method, request), "");
        synchronized (latest) {
            latest.addFirst(new SlowRequest(
                    start, duration, context.remoteAddress(), method, content, request.length(), responseBytes));
            if (latest.size() > KEPT_MAX) {
                latest.removeLast();
            }
        }
        LOG.atWarn()
                .addKeyValue("start time", start)
                .addKeyValue("time spent", duration)
                .addKeyValue("remote", context.remoteAddress())
                .addKeyValue("response type", "/" + method)
                .addKeyValue("request count", read(() -> count(method, request), 0))
                .addKeyValue("request size", request.length())
                .addKeyValue("response count", responseBytes == 0 ? 0 : 1)
                .addKeyValue("response size", responseBytes)
                .addKeyValue("request content", content)
                .log("request stats");
    }

    @Override
    public List<SlowRequest> latest() {
        synchronized (latest) {
            return List.copyOf(latest);
        }
    }

    /**
     * The console polls these in the same process. They are slow whenever the member is, and would displace the rest.
     */
    private static boolean isOwnStatusRequest(String method, RpcContext context) {
        return (method.equals(ApiMethod.STATUS.path()) || method.equals(ApiMethod.INSPECT.path()))
                && context.remoteAddress().isEmpty();
    }

    /** Returns a default for malformed requests, because rejected calls are logged, too. */
    private static <T> T read(Supplier<T> of, T unreadable) {
        try {
            return of.get();
        } catch (WireFormatException e) {
            return unreadable;
        }
    }

    private static int count(String method, Bytes request) {
        if (!method.equals(ApiMethod.TXN.path())) {
            return 1;
        }
        var txn = TxnRequest.decode(request);
        return txn.success().size() + txn.failure().size();
    }

    private static String content(String method, Bytes request) {
        return switch (method) {
            case "etcdserverpb.KV/Range" -> RequestText.of(RangeRequest.decode(request));
            case "etcdserverpb.KV/Put" -> RequestText.of(PutRequest.decode(request));
            case "etcdserverpb.KV/DeleteRange" -> RequestText.of(DeleteRangeRequest.decode(request));
            case "etcdserverpb.KV/Txn" -> RequestText.of(TxnRequest.decode(request));
            default -> "";
        };
    }
}
