// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.kvorum.text.PortableFiles;

/**
 * The Unix socket of a member's shell. It has no authentication of its own: only the member's user can enter its
 * directory.
 */
public final class ShellSocket {
    /** The path of the socket below the data directory. */
    public static final String PATH = "member/kvorum/shell/socket";

    /** The longest address that Linux and macOS accept. */
    private static final int ADDRESS_BYTES_MAX = 103;

    private ShellSocket() {}

    private interface Opener<T> {
        T open(UnixDomainSocketAddress address) throws IOException;
    }

    /**
     * Opens a non-blocking listener. It replaces the socket of a process that has crashed.
     *
     * @throws IOException also if another process listens there
     */
    public static ServerSocketChannel listen(Path dataDirectory) throws IOException {
        var socket = dataDirectory.resolve(PATH).toAbsolutePath();
        if (!PortableFiles.isPosix(socket)) {
            throw new IOException("cannot protect " + socket + " without POSIX permissions; do not use --shell-socket");
        }
        var directory = Files.createDirectories(socket.getParent(), PortableFiles.privateDirectory(socket));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        if (Files.exists(socket)) {
            try {
                connect(dataDirectory).close();
                throw new IOException("another process listens on " + socket);
            } catch (ConnectException stale) {
                Files.delete(socket);
            }
        }
        return open(socket, address -> {
            var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            try {
                listener.bind(address).configureBlocking(false);
                return listener;
            } catch (IOException e) {
                listener.close();
                throw e;
            }
        });
    }

    /** Opens a blocking connection. */
    public static SocketChannel connect(Path dataDirectory) throws IOException {
        return open(dataDirectory.resolve(PATH).toAbsolutePath(), SocketChannel::open);
    }

    /** Reaches a path that is too long for an address through a temporary symbolic link. */
    private static <T> T open(Path socket, Opener<T> opener) throws IOException {
        if (socket.toString().getBytes(StandardCharsets.UTF_8).length <= ADDRESS_BYTES_MAX) {
            return opener.open(UnixDomainSocketAddress.of(socket));
        }
        var scratch = Files.createTempDirectory("kvorum");
        var link = scratch.resolve("s");
        try {
            Files.createSymbolicLink(link, socket.getParent());
            return opener.open(UnixDomainSocketAddress.of(link.resolve(socket.getFileName())));
        } finally {
            Files.deleteIfExists(link);
            Files.delete(scratch);
        }
    }
}
