// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.shell;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.kvorum.cli.CommandFailure;
import org.kvorum.support.ShellSocket;

/** Finds the member on this host that has a shell socket. */
final class LocalShells {
    private static final Path SOCKETS = Path.of("/proc/net/unix");
    private static final String SUFFIX = "/" + ShellSocket.PATH;

    private LocalShells() {}

    /** Returns the data directory of the only member, or fails. */
    static Path only() throws IOException {
        var all = Files.isReadable(SOCKETS)
                ? directories(new String(Files.readAllBytes(SOCKETS), StandardCharsets.UTF_8))
                : List.<Path>of();
        if (all.size() == 1 && isTrusted(all.get(0))) {
            return all.get(0);
        }
        throw new CommandFailure(
                CommandFailure.BAD_CONNECTION,
                all.isEmpty()
                        ? "found no shell socket on this host; start the member with --shell-socket, or name its --data-dir"
                        : all.stream()
                                .map(directory -> "\n  --data-dir " + directory)
                                .collect(Collectors.joining("", "choose a member with one of these flags:", "")));
    }

    /** Returns the data directories in the kernel's table of sockets, whose eighth column is the path. */
    static List<Path> directories(String table) {
        return table.lines()
                .map(line -> line.split(" +", 8))
                .filter(columns -> columns.length == 8 && columns[7].startsWith("/") && columns[7].endsWith(SUFFIX))
                .map(columns -> Path.of(columns[7].substring(0, columns[7].length() - SUFFIX.length()))
                        .normalize())
                .distinct()
                .sorted()
                .toList();
    }

    /** Any user can listen on such a path, to collect what an administrator types. */
    private static boolean isTrusted(Path directory) throws IOException {
        if (directory.toString().matches("/var/lib/(kvorum|etcd).*")) {
            return true;
        }
        var socket = directory.resolve(ShellSocket.PATH);
        return Files.exists(socket) && Files.getOwner(socket).equals(Files.getOwner(Path.of("/proc/self")));
    }
}
