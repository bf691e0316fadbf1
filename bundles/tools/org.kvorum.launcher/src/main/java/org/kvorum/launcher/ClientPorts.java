// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.text.Url;

/**
 * Checks the client ports before the start. The member opens them last, when it has already created its cluster or
 * changed its data directory.
 */
final class ClientPorts {
    private ClientPorts() {}

    /** Returns the reason why the member could not listen for clients; empty if it can. */
    static Optional<String> unavailable(MemberSettings settings) {
        var urls = new ArrayList<>(settings.get(Setting.LISTEN_CLIENT_URLS));
        urls.addAll(settings.get(Setting.LISTEN_CLIENT_HTTP_URLS));
        urls.addAll(settings.get(Setting.LISTEN_METRICS_URLS));
        return unreadable(urls, List.of(settings.get(Setting.CERT_FILE), settings.get(Setting.KEY_FILE)))
                .or(() -> settings.get(Setting.SOCKET_REUSE_PORT) ? Optional.empty() : unavailable(urls));
    }

    /** Returns the reason why a URL with TLS lacks one of its files. */
    static Optional<String> unreadable(List<String> urls, List<String> files) {
        for (var url : urls) {
            for (var file : files) {
                if (url.startsWith("https") && !file.isEmpty() && !Files.isReadable(Path.of(file))) {
                    return Optional.of("cannot listen on " + url + ": open " + file
                            + (Files.notExists(Path.of(file)) ? ": no such file or directory" : ": permission denied"));
                }
            }
        }
        return Optional.empty();
    }

    static Optional<String> unavailable(List<String> urls) {
        for (var url : urls) {
            if (url.startsWith("http")) {
                try (var socket = new ServerSocket()) {
                    var address = Url.ofMember(url).address();
                    socket.bind(new InetSocketAddress(address.host(), address.port()));
                } catch (IOException e) {
                    return Optional.of("cannot listen on " + url + ": " + e.getMessage());
                } catch (IllegalArgumentException e) {
                    // without a host or a port: the member rejects this URL and says why
                }
            }
        }
        return Optional.empty();
    }
}
