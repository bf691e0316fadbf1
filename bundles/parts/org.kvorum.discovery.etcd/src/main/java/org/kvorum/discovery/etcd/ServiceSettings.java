// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.etcd;

import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.kvorum.api.discovery.DiscoveryException;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.Setting;
import org.kvorum.tls.CertificateCheck;
import org.kvorum.tls.ClientTls;
import org.kvorum.tls.ClientTlsOptions;
import org.kvorum.tls.TlsFiles;
import org.kvorum.tls.TlsProtocols;

/**
 * The settings of the connection to the discovery service.
 *
 * @param tls for the endpoints that need it
 */
record ServiceSettings(
        List<RegistryEndpoint> endpoints,
        Duration dialTimeout,
        Duration requestTimeout,
        Duration keepAliveTime,
        Duration keepAliveTimeout,
        String user,
        String password,
        Optional<SslContext> tls) {
    /**
     * Reads the settings from the flags.
     *
     * @throws DiscoveryException if they are incomplete, or if a file for TLS is not valid
     */
    static ServiceSettings of(MemberSettings settings, InstantSource clock) {
        boolean secure = isSecure(settings);
        var endpoints = settings.get(Setting.DISCOVERY_ENDPOINTS).stream()
                .map(String::strip)
                .map(text -> RegistryEndpoint.parse(text, secure))
                .toList();
        if (endpoints.isEmpty()) {
            throw new DiscoveryException("--discovery-mode=etcd needs --discovery-endpoints and --discovery-token");
        }
        var user = settings.get(Setting.DISCOVERY_USER);
        var password = settings.get(Setting.DISCOVERY_PASSWORD);
        int colon = user.indexOf(':');
        boolean together = password.isEmpty() && colon >= 0;
        return new ServiceSettings(
                endpoints,
                settings.get(Setting.DISCOVERY_DIAL_TIMEOUT),
                settings.get(Setting.DISCOVERY_REQUEST_TIMEOUT),
                settings.get(Setting.DISCOVERY_KEEPALIVE_TIME),
                settings.get(Setting.DISCOVERY_KEEPALIVE_TIMEOUT),
                together ? user.substring(0, colon) : user,
                together ? user.substring(colon + 1) : password,
                endpoints.stream().anyMatch(RegistryEndpoint::secure)
                        ? Optional.of(context(settings, clock))
                        : Optional.empty());
    }

    /** Returns whether endpoints without a scheme need TLS. */
    private static boolean isSecure(MemberSettings settings) {
        return !files(settings).equals(TlsFiles.NONE)
                || settings.get(Setting.DISCOVERY_INSECURE_SKIP_TLS_VERIFY)
                || !settings.get(Setting.DISCOVERY_INSECURE_TRANSPORT);
    }

    private static TlsFiles files(MemberSettings settings) {
        return new TlsFiles(
                settings.get(Setting.DISCOVERY_CERT),
                settings.get(Setting.DISCOVERY_KEY),
                settings.get(Setting.DISCOVERY_CACERT),
                "");
    }

    private static SslContext context(MemberSettings settings, InstantSource clock) {
        try {
            return ClientTls.contextOf(
                    new ClientTlsOptions(
                            files(settings),
                            "",
                            settings.get(Setting.DISCOVERY_INSECURE_SKIP_TLS_VERIFY),
                            CertificateCheck.NONE,
                            TlsProtocols.DEFAULT,
                            List.of("h2")),
                    clock);
        } catch (IOException e) {
            throw new DiscoveryException("discovery over TLS: " + e.getMessage());
        }
    }
}
