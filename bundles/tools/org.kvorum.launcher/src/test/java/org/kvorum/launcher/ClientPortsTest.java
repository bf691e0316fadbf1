// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientPortsTest {
    @Test
    void namesThePortOfAnotherProcess() throws IOException {
        var urls = List.of("http://127.0.0.1:0", "http://localhost", "unix://localhost:0");
        assertThat(ClientPorts.unavailable(urls)).isEmpty();

        try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var taken = "https://127.0.0.1:" + other.getLocalPort();
            assertThat(ClientPorts.unavailable(List.of("http://localhost:0", taken)))
                    .hasValueSatisfying(reason -> assertThat(reason)
                            .startsWith("cannot listen on " + taken)
                            .containsIgnoringCase("address already in use"));
        }
    }

    @Test
    void namesAMissingCertificateOnlyIfAPortNeedsIt() {
        var files = List.of("", "absent.pem");

        assertThat(ClientPorts.unreadable(List.of("http://localhost:0"), files)).isEmpty();
        assertThat(ClientPorts.unreadable(List.of("https://localhost:0"), files))
                .contains("cannot listen on https://localhost:0: open absent.pem: no such file or directory");
    }
}
