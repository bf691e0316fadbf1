// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientUrisTest {
    private static final List<String> URLS = List.of("http://localhost:1001", "https://0.0.0.0:1002");

    @Test
    void hasTheSchemeOfItsUrl() {
        assertThat(ClientUris.uri(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1001), URLS))
                .hasToString("http://127.0.0.1:1001");
        assertThat(ClientUris.uri(new InetSocketAddress(1002), URLS)).hasToString("https://127.0.0.1:1002");
    }
}
