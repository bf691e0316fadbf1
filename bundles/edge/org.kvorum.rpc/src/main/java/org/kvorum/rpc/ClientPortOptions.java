// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import java.util.List;
import org.kvorum.http.ServerOptions;
import org.kvorum.http.ServerSecurity;
import org.kvorum.http.call.GrpcLimits;
import org.kvorum.rpc.call.MemberGate;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.text.MemberUrl;
import org.kvorum.tls.TlsFiles;
import org.kvorum.tls.TlsProtocols;
import org.kvorum.tls.TlsProvider;

/** Converts the flags for client ports to the options of the network server. */
final class ClientPortOptions {
    private ClientPortOptions() {}

    /**
     * Returns the limits of connections, and TLS.
     *
     * @throws IllegalArgumentException if the TLS provider is unknown
     */
    static ServerOptions of(MemberSettings settings) {
        var limits = new GrpcLimits(
                GrpcLimits.withOverhead(settings.get(Setting.MAX_REQUEST_BYTES)),
                settings.get(Setting.MAX_CONCURRENT_STREAMS),
                settings.get(Setting.GRPC_KEEPALIVE_MIN_TIME),
                settings.get(Setting.GRPC_KEEPALIVE_INTERVAL),
                settings.get(Setting.GRPC_KEEPALIVE_TIMEOUT));
        return new ServerOptions(
                limits, security(settings), settings.get(Setting.SOCKET_REUSE_PORT), MemberGate.ERRORS);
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

    static List<MemberUrl> urls(MemberSettings settings, Setting<List<String>> setting) {
        return settings.get(setting).stream().map(MemberUrl::ofListener).toList();
    }
}
