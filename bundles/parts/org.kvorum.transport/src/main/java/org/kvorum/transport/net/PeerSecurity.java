// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import io.netty.channel.ChannelHandler;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.settings.FeatureGate;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.text.MemberUrl;
import org.kvorum.tls.AddressCheck;
import org.kvorum.tls.AllowedNames;
import org.kvorum.tls.CertificateCheck;
import org.kvorum.tls.ClientTls;
import org.kvorum.tls.ClientTlsOptions;
import org.kvorum.tls.SelfSigned;
import org.kvorum.tls.ServerTls;
import org.kvorum.tls.ServerTlsOptions;
import org.kvorum.tls.TlsFiles;
import org.kvorum.tls.TlsProtocols;
import org.kvorum.tls.TlsProvider;

/** TLS for the connections between members, in both directions. Thread-safe. */
public final class PeerSecurity implements AutoCloseable {
    private final MemberSettings settings;
    private final InstantSource clock;
    private @Nullable ServerTls server;
    private @Nullable ClientTls client;
    /** The validity of a separate certificate for outgoing connections. */
    private @Nullable Supplier<Duration> clientRemaining;

    /**
     * Reads the files if the member itself listens with TLS, and creates those of {@code --peer-auto-tls}.
     *
     * @throws IOException if a file is missing or not valid
     */
    public PeerSecurity(MemberSettings settings, InstantSource clock) throws IOException {
        this.settings = settings;
        this.clock = clock;
        if (!secureUrls().isEmpty()) {
            var _ = server();
            var _ = client();
        }
    }

    private List<MemberUrl> secureUrls() {
        return settings.get(Setting.LISTEN_PEER_URLS).stream()
                .filter(url -> url.startsWith("https:") || url.startsWith("unixs:"))
                .map(MemberUrl::ofPeer)
                .toList();
    }

    private boolean isSelfSigned() {
        return settings.get(Setting.PEER_AUTO_TLS)
                && settings.get(Setting.PEER_CERT_FILE).isEmpty();
    }

    private TlsFiles files() throws IOException {
        var secure = secureUrls();
        if (isSelfSigned() && !secure.isEmpty()) {
            return selfSigned(secure);
        }
        return new TlsFiles(
                settings.get(Setting.PEER_CERT_FILE),
                settings.get(Setting.PEER_KEY_FILE),
                settings.get(Setting.PEER_TRUSTED_CA_FILE),
                settings.get(Setting.PEER_CRL_FILE));
    }

    private TlsFiles selfSigned(List<MemberUrl> urls) throws IOException {
        return SelfSigned.in(
                settings.dataDirectory().resolve("fixtures/peer"),
                urls.stream().map(MemberUrl::host).toList(),
                settings.get(Setting.SELF_SIGNED_CERT_VALIDITY),
                clock);
    }

    private AllowedNames allowed() {
        return new AllowedNames(
                settings.get(Setting.PEER_CERT_ALLOWED_CN), settings.get(Setting.PEER_CERT_ALLOWED_HOSTNAME));
    }

    /** A peer does not retry each request, so BoringSSL is never forced. */
    private TlsProvider provider() {
        return settings.get(Setting.TLS_PROVIDER).equals("jdk") ? TlsProvider.JDK : TlsProvider.AUTO;
    }

    private TlsProtocols protocols() {
        return new TlsProtocols(
                settings.get(Setting.CIPHER_SUITES),
                settings.get(Setting.TLS_MIN_VERSION),
                settings.get(Setting.TLS_MAX_VERSION));
    }

    /** Returns whether several processes may listen on the same ports. */
    boolean sharesPorts() {
        return settings.get(Setting.SOCKET_REUSE_PORT);
    }

    /**
     * Returns the address from which this member connects to peers, {@code null} if the system selects it. Peers
     * compare it with the addresses in this member's certificate. It is the first advertised one, if the feature gate
     * {@code SetMemberLocalAddr} is on.
     */
    @Nullable
    InetAddress localAddress() {
        if (!settings.enabled(FeatureGate.SET_MEMBER_LOCAL_ADDR)) {
            return null;
        }
        return settings.get(Setting.INITIAL_ADVERTISE_PEER_URLS).stream()
                .map(url -> NetUtil.createInetAddressFromIpAddressString(
                        MemberUrl.ofPeer(url).host()))
                .filter(address -> address != null && !address.isLoopbackAddress())
                .findFirst()
                .orElse(null);
    }

    /** Returns a handler for a connection that a peer has opened. */
    ChannelHandler newServerHandler() throws IOException {
        return server().newHandler(false, UnexpectedErrors::include);
    }

    private synchronized ServerTls server() throws IOException {
        if (server == null) {
            var files = files();
            if (files.isAnonymous()) {
                throw new IOException(
                        "it requires a certificate: set --peer-cert-file and --peer-key-file, or --peer-auto-tls");
            }
            CertificateCheck address = settings.get(Setting.PEER_SKIP_CLIENT_SAN_VERIFICATION)
                    ? CertificateCheck.NONE
                    : new AddressCheck();
            server = new ServerTls(
                    new ServerTlsOptions(
                            files,
                            settings.get(Setting.PEER_CLIENT_CERT_AUTH),
                            allowed().and(address),
                            protocols(),
                            List.of(),
                            provider()),
                    "peer",
                    clock);
        }
        return server;
    }

    /** Returns a handler for a connection to a peer. */
    ChannelHandler newClientHandler(MemberUrl url) throws IOException {
        return client().newHandler(url.host(), url.port());
    }

    private synchronized ClientTls client() throws IOException {
        if (client == null) {
            var files = files();
            var own = settings.get(Setting.PEER_CLIENT_CERT_FILE);
            var dialing = own.isEmpty()
                    ? files
                    : new TlsFiles(
                            own, settings.get(Setting.PEER_CLIENT_KEY_FILE), files.authorities(), files.revocations());
            client = new ClientTls(
                    new ClientTlsOptions(dialing, "", isSelfSigned(), allowed(), protocols(), List.of()),
                    provider(),
                    clock);
            clientRemaining = own.isEmpty() ? null : client.followExpiry("peer", clock);
        }
        return client;
    }

    /** Returns in how many seconds the first certificate or CA of this member expires, if it has one. */
    public synchronized OptionalLong remainingSeconds() {
        return Stream.of(
                        server == null ? null : server.remaining(),
                        clientRemaining == null ? null : clientRemaining.get())
                .filter(Objects::nonNull)
                .mapToLong(Duration::toSeconds)
                .min();
    }

    @Override
    public synchronized void close() {
        if (server != null) {
            server.close();
        }
        if (client != null) {
            client.close();
        }
    }
}
