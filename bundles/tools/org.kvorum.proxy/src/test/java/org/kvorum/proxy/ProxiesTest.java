// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ProxiesTest {
    @Test
    void acceptsFlagsBeforeTheCommand() {
        assertThat(Proxies.withCommandFirst("gateway", "--endpoints=a:1", "start"))
                .containsExactly("gateway", "start", "--endpoints=a:1");
        assertThat(Proxies.withCommandFirst("gateway", "start", "--endpoints=a:1"))
                .containsExactly("gateway", "start", "--endpoints=a:1");
        assertThat(Proxies.withCommandFirst("grpc-proxy", "--help")).containsExactly("grpc-proxy", "--help");
    }
}
