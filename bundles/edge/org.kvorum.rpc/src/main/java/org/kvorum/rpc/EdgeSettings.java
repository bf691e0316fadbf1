// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import java.time.Duration;
import java.util.List;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.Setting;
import org.kvorum.rpc.http2.GrpcLimits;
import org.kvorum.rpc.net.ListenUrl;

/**
 * The settings of the client edge.
 *
 * @param clientUrls the URLs for clients
 * @param clientHttpUrls the URLs for HTTP, if it is separate from gRPC
 * @param metricsUrls additional URLs for metrics and health
 * @param txnOpsMax the most operations in a transaction
 * @param requestBytesMax the largest proposal
 * @param warningDuration calls that take longer are logged as slow
 * @param electionTimeout the interval of the checks for a leader
 * @param gateway whether the JSON gateway is on
 * @param cors the origins that may read answers
 * @param hostWhitelist the hosts that requests may name
 * @param limits the limits of gRPC connections
 * @param security TLS for clients
 * @param sharesPorts whether other processes may listen at the same ports
 * @param timesCalls whether the duration of all calls is measured
 * @param profiles whether clients may read profiles of this process
 */
record EdgeSettings(
        List<ListenUrl> clientUrls,
        List<ListenUrl> clientHttpUrls,
        List<ListenUrl> metricsUrls,
        int txnOpsMax,
        int requestBytesMax,
        Duration warningDuration,
        Duration electionTimeout,
        boolean gateway,
        List<String> cors,
        List<String> hostWhitelist,
        GrpcLimits limits,
        ClientSecurity security,
        boolean sharesPorts,
        boolean timesCalls,
        boolean profiles) {
    /** Like etcd, allow this for the parts of a message around the largest proposal. */
    private static final int GRPC_OVERHEAD_BYTES = 512 * 1024;

    static EdgeSettings of(MemberSettings settings) {
        int requestBytesMax =
                (int) Math.min(settings.get(Setting.MAX_REQUEST_BYTES), Integer.MAX_VALUE - GRPC_OVERHEAD_BYTES);
        return new EdgeSettings(
                urls(settings, Setting.LISTEN_CLIENT_URLS),
                urls(settings, Setting.LISTEN_CLIENT_HTTP_URLS),
                urls(settings, Setting.LISTEN_METRICS_URLS),
                (int) Math.min(settings.get(Setting.MAX_TXN_OPS), Integer.MAX_VALUE),
                requestBytesMax,
                settings.get(Setting.WARNING_UNARY_REQUEST_DURATION),
                Duration.ofMillis(settings.get(Setting.ELECTION_TIMEOUT)),
                settings.get(Setting.ENABLE_GRPC_GATEWAY),
                settings.get(Setting.CORS),
                settings.get(Setting.HOST_WHITELIST),
                new GrpcLimits(
                        requestBytesMax + GRPC_OVERHEAD_BYTES,
                        settings.get(Setting.MAX_CONCURRENT_STREAMS),
                        settings.get(Setting.GRPC_KEEPALIVE_MIN_TIME),
                        settings.get(Setting.GRPC_KEEPALIVE_INTERVAL),
                        settings.get(Setting.GRPC_KEEPALIVE_TIMEOUT)),
                ClientSecurity.of(settings),
                settings.get(Setting.SOCKET_REUSE_PORT),
                settings.get(Setting.METRICS).equals("extensive"),
                settings.get(Setting.ENABLE_PPROF));
    }

    /** Returns the size of the largest message for handlers. */
    int messageBytesMax() {
        return requestBytesMax + GRPC_OVERHEAD_BYTES;
    }

    private static List<ListenUrl> urls(MemberSettings settings, Setting<List<String>> setting) {
        return settings.get(setting).stream().map(ListenUrl::parse).toList();
    }
}
