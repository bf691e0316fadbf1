// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import java.time.Duration;
import java.util.List;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.Setting;
import org.kvorum.http.ListenUrl;
import org.kvorum.http.ServerOptions;
import org.kvorum.http.ServerSecurity;
import org.kvorum.http.call.GrpcLimits;
import org.kvorum.rpc.call.MemberGate;
import org.kvorum.tls.TlsFiles;
import org.kvorum.tls.TlsProtocols;
import org.kvorum.tls.TlsProvider;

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
 * @param server the limits of connections, and TLS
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
        ServerOptions server,
        boolean timesCalls,
        boolean profiles) {
    static EdgeSettings of(MemberSettings settings) {
        int messageBytesMax = GrpcLimits.withOverhead(settings.get(Setting.MAX_REQUEST_BYTES));
        return new EdgeSettings(
                urls(settings, Setting.LISTEN_CLIENT_URLS),
                urls(settings, Setting.LISTEN_CLIENT_HTTP_URLS),
                urls(settings, Setting.LISTEN_METRICS_URLS),
                (int) Math.min(settings.get(Setting.MAX_TXN_OPS), Integer.MAX_VALUE),
                messageBytesMax - GrpcLimits.OVERHEAD_BYTES,
                settings.get(Setting.WARNING_UNARY_REQUEST_DURATION),
                Duration.ofMillis(settings.get(Setting.ELECTION_TIMEOUT)),
                settings.get(Setting.ENABLE_GRPC_GATEWAY),
                settings.get(Setting.CORS),
                settings.get(Setting.HOST_WHITELIST),
                new ServerOptions(
                        new GrpcLimits(
                                messageBytesMax,
                                settings.get(Setting.MAX_CONCURRENT_STREAMS),
                                settings.get(Setting.GRPC_KEEPALIVE_MIN_TIME),
                                settings.get(Setting.GRPC_KEEPALIVE_INTERVAL),
                                settings.get(Setting.GRPC_KEEPALIVE_TIMEOUT)),
                        security(settings),
                        settings.get(Setting.SOCKET_REUSE_PORT),
                        MemberGate.ERRORS),
                settings.get(Setting.METRICS).equals("extensive"),
                settings.get(Setting.ENABLE_PPROF));
    }

    private static ServerSecurity security(MemberSettings settings) {
        return new ServerSecurity(
                new TlsFiles(
                        settings.get(Setting.CERT_FILE),
                        settings.get(Setting.KEY_FILE),
                        settings.get(Setting.TRUSTED_CA_FILE),
                        settings.get(Setting.CLIENT_CRL_FILE)),
                settings.get(Setting.CLIENT_CERT_AUTH),
                settings.get(Setting.CLIENT_CERT_ALLOWED_HOSTNAME),
                new TlsProtocols(
                        settings.get(Setting.CIPHER_SUITES),
                        settings.get(Setting.TLS_MIN_VERSION),
                        settings.get(Setting.TLS_MAX_VERSION)),
                provider(settings.get(Setting.TLS_PROVIDER)),
                settings.dataDirectory().resolve("fixtures/client"),
                settings.get(Setting.AUTO_TLS) ? settings.get(Setting.SELF_SIGNED_CERT_VALIDITY) : 0);
    }

    private static TlsProvider provider(String provider) {
        return switch (provider) {
            case "auto" -> TlsProvider.AUTO;
            case "boringssl" -> TlsProvider.BORINGSSL;
            case "jdk" -> TlsProvider.JDK;
            default ->
                throw new IllegalArgumentException(
                        "--tls-provider must be auto, boringssl or jdk, but is \"" + provider + "\"");
        };
    }

    private static List<ListenUrl> urls(MemberSettings settings, Setting<List<String>> setting) {
        return settings.get(setting).stream().map(ListenUrl::parse).toList();
    }
}
