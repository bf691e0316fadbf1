// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.ChannelSource;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.console.request.ConsoleServices;

/**
 * Reports this member's status to the cluster health check, on whichever member that runs. It only reads, and only this
 * fixed set of data. Thread-safe.
 */
public record StatusSource(ConsoleServices services, Environment environment, EventLoop loop) {
    /** The topic of these queries between members. */
    public static final String TOPIC = "console.examination";

    /** The time for a response. */
    static final Duration TIMEOUT = Duration.ofSeconds(4);

    /** The query for the page of the metrics. */
    static final String METRICS = "/metrics";

    /** Serves {@link #METRICS}, or the path of a method with its encoded response. */
    public CompletionStage<Bytes> respond(String query) {
        if (query.equals(METRICS)) {
            return CompletableFuture.supplyAsync(() -> Bytes.utf8(metrics()), loop);
        }
        return method(query)
                .flatMap(method -> services.channel().map(channel -> call(channel, method)))
                .orElseGet(() -> RequestException.failed(ErrorCode.UNKNOWN_METHOD));
    }

    /** Returns the method with this path, if it is one of those that are served. */
    static Optional<ApiMethod> method(String path) {
        return Stream.of(ApiMethod.STATUS, ApiMethod.INSPECT)
                .filter(method -> method.path().equals(path))
                .findFirst();
    }

    /** Most lines are those of gRPC, which the health check does not need. */
    private String metrics() {
        return services.metricsPage()
                .lines()
                .filter(line -> line.startsWith("etcd_") || line.startsWith("kvorum_"))
                .collect(Collectors.joining("\n"));
    }

    private CompletableFuture<Bytes> call(RpcChannel channel, ApiMethod method) {
        return new RpcClient(
                        ChannelSource.of(channel),
                        Credentials.NONE,
                        Scheduler.of(loop, environment.ticker(), environment.random()))
                .call(method, Bytes.EMPTY, CallOptions.within(TIMEOUT).once());
    }
}
