// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file of a Unix domain socket that a server listens on. A process that is killed leaves it behind, and then no
 * other can listen there.
 */
public final class SocketFile {
    private static final Logger LOG = LoggerFactory.getLogger(SocketFile.class);

    /** The bits of a file's mode for its type, and their value for a socket. */
    private static final int FILE_TYPE = 0170000;

    private static final int SOCKET = 0140000;

    private SocketFile() {}

    /**
     * Deletes the file if a killed process has left it behind.
     *
     * @throws IOException if another process listens there, if the file is not a socket, or if it cannot be deleted
     */
    public static void deleteLeftover(Path file) throws IOException {
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (!isSocket(file)) {
            throw new IOException(file + " exists and is not a socket");
        }
        if (hasListener(file)) {
            throw new IOException("address already in use: another process is listening on " + file
                    + ", or this user may not write to it");
        }
        Files.deleteIfExists(file);
    }

    /**
     * Deletes the file after the listener was closed. A failure is only logged, because the next start deletes the
     * file.
     */
    public static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("file", file).setCause(e).log("failed to delete the socket file");
        }
    }

    private static boolean isSocket(Path file) throws IOException {
        try {
            return ((int) Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS) & FILE_TYPE) == SOCKET;
        } catch (UnsupportedOperationException e) {
            throw new IOException(file + " exists; delete it if no process listens there", e);
        }
    }

    private static boolean hasListener(Path file) throws IOException {
        try (var channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.configureBlocking(false);
            channel.connect(UnixDomainSocketAddress.of(file));
            return true;
        } catch (ConnectException refused) {
            return false;
        } catch (SocketException notNow) {
            // too many connections are waiting for the listener, or it belongs to another user
            return true;
        }
    }
}
