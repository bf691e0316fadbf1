// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Connections;
import org.kvorum.cli.NetworkConnections;
import org.kvorum.client.net.ConnectionOptions;
import org.kvorum.client.net.HttpGetResponse;
import org.kvorum.client.rpc.ChannelSource;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.tls.TlsFiles;

/**
 * The channel to a member of this process, and connections to the other members for {@code --cluster} and
 * {@code --endpoints}. These use the member's own certificate. Without {@code --trusted-ca-file}, the CAs of the system
 * verify the other members. With {@code --auto-tls}, nothing can.
 */
final class MemberConnections implements Connections {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final MemberSettings settings;
    private final Scheduler scheduler = Scheduler.system();
    private final RpcClient own;

    /** The value of {@code --endpoints}; empty without it. */
    private final List<String> chosen;

    private @Nullable Connections others;

    MemberConnections(MemberSettings settings, RpcChannel own, List<String> chosen) {
        this.chosen = chosen;
        this.settings = settings;
        this.own = new RpcClient(ChannelSource.of(own), Credentials.NONE, scheduler);
    }

    @Override
    public List<String> endpoints() {
        return chosen.isEmpty() ? List.of(self()) : chosen;
    }

    private String self() {
        return urls().isEmpty() ? settings.get(Setting.NAME) : urls().get(0);
    }

    private List<String> urls() {
        return settings.get(Setting.ADVERTISE_CLIENT_URLS);
    }

    @Override
    public RpcClient any() {
        return chosen.size() > 1 ? others().any() : to(endpoints().getFirst());
    }

    @Override
    public RpcClient to(String other) {
        return self().equals(other) || urls().contains(other) ? own : others().to(other);
    }

    @Override
    public HttpGetResponse page(String other, String path) throws IOException {
        return others().page(other, path);
    }

    private synchronized Connections others() {
        if (others == null) {
            boolean forClients = !settings.get(Setting.CLIENT_CERT_FILE).isEmpty();
            var files = new TlsFiles(
                    settings.get(forClients ? Setting.CLIENT_CERT_FILE : Setting.CERT_FILE),
                    settings.get(forClients ? Setting.CLIENT_KEY_FILE : Setting.KEY_FILE),
                    settings.get(Setting.TRUSTED_CA_FILE),
                    "");
            var tls = ConnectionOptions.tls(files, "", files.authorities().isEmpty() && settings.get(Setting.AUTO_TLS));
            var options =
                    new ConnectionOptions(tls, false, TIMEOUT, Duration.ZERO, Duration.ZERO, false, Integer.MAX_VALUE);
            try {
                others = new NetworkConnections(endpoints(), options, Credentials.NONE, TIMEOUT);
            } catch (IOException e) {
                throw new CommandFailure(
                        CommandFailure.BAD_CONNECTION, "cannot use the member's certificate: " + e.getMessage());
            }
        }
        return others;
    }

    @Override
    public synchronized void close() {
        if (others != null) {
            others.close();
        }
        scheduler.close();
    }
}
