// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs the socket files of POSIX")
class SocketFileTest {
    @TempDir
    Path directory;

    @Test
    void deletesTheFileOfAProcessThatDoesNotListenAnyMore() throws IOException {
        Path file = directory.resolve("socket");
        SocketFile.deleteLeftover(file);
        listen(file).close();
        assertThat(file).exists();
        SocketFile.deleteLeftover(file);
        assertThat(file).doesNotExist();
    }

    @Test
    void keepsTheSocketOfARunningProcess() throws IOException {
        Path file = directory.resolve("socket");
        try (ServerSocketChannel running = listen(file)) {
            for (int connections = 0; connections < 300; connections++) {
                assertThatThrownBy(() -> SocketFile.deleteLeftover(file)).hasMessageContaining("already in use");
            }
            assertThat(running.isOpen()).isTrue();
        }
        assertThat(file).exists();
    }

    @Test
    void keepsAFileThatIsNotASocket() throws IOException {
        Path file = Files.writeString(directory.resolve("notes"), "important");
        assertThatThrownBy(() -> SocketFile.deleteLeftover(file)).hasMessageContaining("not a socket");
        assertThat(file).hasContent("important");
    }

    private static ServerSocketChannel listen(Path file) throws IOException {
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(file));
    }
}
