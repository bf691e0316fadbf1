// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.Setting;

/** Checks the ports for clients before the first start. The member opens them only when it has created its cluster, and then corrected flags would come too late. */
final class ClientPorts {
    private ClientPorts() {}

    /** Returns the reason why a new member could not listen for clients; empty if it can, or if it has data already. */
    static Optional<String> unavailable(MemberSettings settings) {
        boolean isNew = !Files.exists(Path.of(settings.get(Setting.DATA_DIR)).resolve("member/snap"));
        return isNew && !settings.get(Setting.SOCKET_REUSE_PORT)
                ? unavailable(settings.get(Setting.LISTEN_CLIENT_URLS))
                : Optional.empty();
    }

    static Optional<String> unavailable(List<String> urls) {
        for (var url : urls) {
            if (url.startsWith("http")) {
                try (var socket = new ServerSocket()) {
                    var address = URI.create(url);
                    socket.bind(new InetSocketAddress(address.getHost(), address.getPort()));
                } catch (IOException e) {
                    return Optional.of("cannot listen on " + url + ": " + e.getMessage());
                } catch (IllegalArgumentException e) {
                    // without a host or a port: the member refuses this URL and says why
                }
            }
        }
        return Optional.empty();
    }
}
