// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.RepairReport;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.net.ConnectionOptions;
import org.kvorum.client.net.Dialer;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.text.HostPort;
import org.kvorum.text.Url;
import org.kvorum.tls.TlsFiles;

/**
 * The process of a member on this host, as Linux shows it. A member that waits at startup has only its peer port open,
 * and only its flags tell how to connect there. All methods block.
 */
record LocalMember(List<String> arguments, List<String> variables) {
    /** Finds the member that would listen at a client endpoint. */
    static Optional<LocalMember> at(String endpoint) {
        return ProcessHandle.allProcesses()
                .flatMap(process -> read(process.pid(), endpoint).stream())
                .findFirst();
    }

    private static Optional<LocalMember> read(long pid, String endpoint) {
        var process = Path.of("/proc", Long.toString(pid));
        try {
            // Another user must not choose the private key that this process uses.
            if (!Files.getOwner(process).equals(Files.getOwner(Path.of("/proc/self")))) {
                return Optional.empty();
            }
            var arguments = strings(process.resolve("cmdline"));
            // The start script of a member sets this property. A member in a container has other addresses.
            if (arguments.stream().noneMatch(word -> word.startsWith("-Dkvorum.cache="))
                    || !Files.isSameFile(process.resolve("ns/net"), Path.of("/proc/self/ns/net"))) {
                return Optional.empty();
            }
            var member = new LocalMember(arguments, strings(process.resolve("environ")));
            return member.flag("config-file", "").isEmpty() && member.listensAt(endpoint)
                    ? Optional.of(member)
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException endedOrMalformed) {
            return Optional.empty();
        }
    }

    private static List<String> strings(Path file) throws IOException {
        return List.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\0", -1));
    }

    private String flag(String name, String otherwise) {
        for (int i = arguments.size() - 2; i >= 0; i--) {
            var parts = arguments.get(i).split("=", 2);
            if (parts[0].equals("--" + name) || parts[0].equals("-" + name)) {
                return parts.length == 2 ? parts[1] : arguments.get(i + 1);
            }
        }
        var prefix = "ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_') + "=";
        return variables.stream()
                .filter(variable -> variable.startsWith(prefix))
                .map(variable -> variable.substring(prefix.length()))
                .findFirst()
                .orElse(otherwise);
    }

    private boolean listensAt(String endpoint) throws IOException {
        var wanted = endpoint.contains("://") ? Url.parse(endpoint).address() : HostPort.parse(endpoint);
        for (var text : flag("listen-client-urls", "http://localhost:2379").split(",", -1)) {
            var url = Url.ofMember(text);
            if (url.address().port() == wanted.port()
                    && addresses(url).contains(InetAddress.getByName(wanted.host()))) {
                return true;
            }
        }
        return false;
    }

    /** Loopback is last, because a peer port accepts a certificate only from an address that it names. */
    private static List<InetAddress> addresses(Url listener) throws IOException {
        var address = InetAddress.getByName(listener.host());
        var all = address.isAnyLocalAddress()
                ? NetworkInterface.networkInterfaces()
                        .flatMap(NetworkInterface::inetAddresses)
                        .filter(each -> !each.isLinkLocalAddress())
                : Stream.of(address);
        return all.sorted(Comparator.comparing(InetAddress::isLoopbackAddress)).toList();
    }

    /** Returns the reason that the member reports on its peer port, or why that cannot be read. */
    String waitReason(Duration timeout) {
        var files = new TlsFiles(
                flag("peer-client-cert-file", flag("peer-cert-file", "")),
                flag("peer-client-key-file", flag("peer-key-file", "")),
                "",
                "");
        // The server is on this host and gets no secret, and its certificate need not name the address.
        var options = new ConnectionOptions(
                ConnectionOptions.tls(files, "", true),
                false,
                timeout,
                Duration.ZERO,
                Duration.ZERO,
                false,
                Integer.MAX_VALUE);
        String error = null;
        try (var scheduler = Scheduler.system()) {
            var dialer = new Dialer(options, scheduler);
            var url = Url.ofMember(
                    flag("listen-peer-urls", "http://localhost:2380").split(",", -1)[0]);
            for (var address : addresses(url)) {
                var host = InetAddress.getByAddress(address.getAddress()).getHostAddress(); // without a zone
                var endpoint =
                        url.scheme() + "://" + new HostPort(host, url.address().port());
                try {
                    var page = dialer.page(endpoint, "/kvorum/status", timeout, StandardCharsets.ISO_8859_1);
                    return Inspection.decodeFromPeer(Bytes.wrap(page.body().getBytes(StandardCharsets.ISO_8859_1)))
                            .report()
                            .map(RepairReport::detail)
                            .orElse("");
                } catch (IOException e) {
                    error = error == null ? e.getMessage() : error;
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            error = e.getMessage();
        }
        return "failed to read the reason from its peer port: " + error;
    }
}
