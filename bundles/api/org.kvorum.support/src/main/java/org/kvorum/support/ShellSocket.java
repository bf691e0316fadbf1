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
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Objects;
import java.util.Optional;
import org.kvorum.support.trust.GuardedFiles;
import org.kvorum.support.trust.TrustedPaths;
import org.kvorum.text.PortableFiles;

/**
 * The Unix socket of a member's shell. Both ends check the user at the other end, because other users may be able to
 * replace any directory in its path.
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
        var directory = Objects.requireNonNull(socket.getParent());
        if (Files.isSymbolicLink(directory) && TrustedPaths.isForeign(directory)) {
            GuardedFiles.delete(directory);
        }
        GuardedFiles.createDirectories(directory);
        if (!Files.isSymbolicLink(directory) && !TrustedPaths.isForeign(directory)) {
            Files.getFileAttributeView(directory, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setPermissions(PosixFilePermissions.fromString("rwx------"));
        }
        if (Files.exists(socket) && !TrustedPaths.isForeign(socket) && isListening(socket)) {
            throw new IOException("another process listens on " + socket);
        }
        GuardedFiles.delete(socket);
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

    private static boolean isListening(Path socket) throws IOException {
        try {
            open(socket, SocketChannel::open).close();
            return true;
        } catch (ConnectException stale) {
            return false;
        }
    }

    /** Returns whether the client of an accepted connection is root or the user of this process. */
    public static boolean admits(SocketChannel connection) throws IOException {
        var client = peer(connection);
        return client.isEmpty() || TrustedPaths.isRootOrThisUser(client.get());
    }

    /**
     * Opens a blocking connection.
     *
     * @throws UntrustedException if the process that listens may only pose as a member
     */
    public static SocketChannel connect(Path dataDirectory) throws IOException {
        var socket = dataDirectory.resolve(PATH).toAbsolutePath();
        var connection = open(socket, SocketChannel::open);
        try {
            var server = peer(connection);
            if (server.isPresent()
                    && !TrustedPaths.isRootOrThisUser(server.get())
                    && !TrustedPaths.isAssignedTo(dataDirectory, server.get())) {
                throw new UntrustedException(server.get().getName());
            }
            return connection;
        } catch (IOException e) {
            connection.close();
            throw e;
        }
    }

    /** The socket belongs to a user who could have put it there without being the member's user. */
    public static final class UntrustedException extends IOException {
        private static final long serialVersionUID = 1;

        private UntrustedException(String user) {
            super("the user " + user + " listens there, but does not own the data directory, or any user could have"
                    + " created it; if the member runs as " + user + ", run this as that user");
        }
    }

    /**
     * Returns the user at the other end, unless the system cannot tell. It uses reflection, because not every OSGi
     * framework exports the package {@code jdk.net}.
     */
    private static Optional<UserPrincipal> peer(SocketChannel connection) throws IOException {
        for (var option : connection.supportedOptions()) {
            if (option.name().equals("SO_PEERCRED")) {
                try {
                    return Optional.of(
                            (UserPrincipal) option.type().getMethod("user").invoke(connection.getOption(option)));
                } catch (ReflectiveOperationException e) {
                    throw new IOException("cannot determine the user at the other end", e);
                }
            }
        }
        return Optional.empty();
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
