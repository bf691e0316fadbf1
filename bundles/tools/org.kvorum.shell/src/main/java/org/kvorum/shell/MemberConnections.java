// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.HttpsURLConnection;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.Setting;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Connections;
import org.kvorum.text.Url;
import org.kvorum.tls.CertificateCheck;
import org.kvorum.tls.ClientTls;
import org.kvorum.tls.ClientTlsOptions;
import org.kvorum.tls.TlsFiles;
import org.kvorum.tls.TlsProtocols;

/**
 * The channel to a member of this process, and connections to the other members for {@code --cluster}. These use the
 * member's own certificate. Without {@code --trusted-ca-file} the member knows no authority, and accepts any
 * certificate: it sends neither keys nor credentials to other members.
 */
final class MemberConnections implements Connections {
    private static final int PAGE_MILLIS = 5_000;

    private final MemberSettings settings;
    private final Channel own;
    private final InstantSource clock;
    private final Map<String, ManagedChannel> others = new ConcurrentHashMap<>();

    MemberConnections(MemberSettings settings, Channel own, InstantSource clock) {
        this.settings = settings;
        this.own = own;
        this.clock = clock;
    }

    @Override
    public List<String> endpoints() {
        return List.of(urls().isEmpty() ? settings.get(Setting.NAME) : urls().get(0));
    }

    private List<String> urls() {
        return settings.get(Setting.ADVERTISE_CLIENT_URLS);
    }

    @Override
    public Channel any() {
        return own;
    }

    @Override
    public Channel to(String other) {
        return endpoints().contains(other) || urls().contains(other) ? own : others.computeIfAbsent(other, this::open);
    }

    private ManagedChannel open(String other) {
        var url = Url.parse(other);
        if (url.isSocket()) {
            throw new CommandFailure(CommandFailure.BAD_CONNECTION, "the shell cannot connect to the socket " + other);
        }
        var builder = NettyChannelBuilder.forTarget("dns:///" + url.authority());
        return (url.isSecure() ? builder.sslContext(tls()) : builder.usePlaintext()).build();
    }

    @Override
    public String page(String other, String path) throws IOException {
        var connection = URI.create(other).resolve(path).toURL().openConnection();
        connection.setConnectTimeout(PAGE_MILLIS);
        connection.setReadTimeout(PAGE_MILLIS);
        if (connection instanceof HttpsURLConnection secure && tls() instanceof JdkSslContext jdk) {
            secure.setSSLSocketFactory(jdk.context().getSocketFactory());
            if (acceptsAll()) {
                secure.setHostnameVerifier((host, session) -> true);
            }
        }
        try (var page = connection.getInputStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private boolean acceptsAll() {
        return settings.get(Setting.TRUSTED_CA_FILE).isEmpty();
    }

    private SslContext tls() {
        boolean forClients = !settings.get(Setting.CLIENT_CERT_FILE).isEmpty();
        var files = new TlsFiles(
                forClients ? settings.get(Setting.CLIENT_CERT_FILE) : settings.get(Setting.CERT_FILE),
                forClients ? settings.get(Setting.CLIENT_KEY_FILE) : settings.get(Setting.KEY_FILE),
                settings.get(Setting.TRUSTED_CA_FILE),
                "");
        try {
            return ClientTls.contextOf(
                    new ClientTlsOptions(
                            files, "", acceptsAll(), CertificateCheck.NONE, TlsProtocols.DEFAULT, List.of("h2")),
                    clock);
        } catch (IOException e) {
            throw new CommandFailure(
                    CommandFailure.BAD_CONNECTION, "cannot use the member's certificate: " + e.getMessage());
        }
    }

    @Override
    public void close() {
        others.values().forEach(ManagedChannel::shutdownNow);
    }
}
