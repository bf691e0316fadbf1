// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.kvorum.client.dns.NameServer;
import org.kvorum.itests.support.SrvServer;

final class SrvTest {
    @Test
    void findsTheEndpointsOfAServiceName() throws Exception {
        try (var dns = new SrvServer("_etcd-client-blue._tcp.example.org")) {
            dns.add(2379);
            var names = NameServer.at(dns.address());

            assertThat(names.clientEndpoints("example.org", "blue", true, ignored -> {}))
                    .containsExactly(new NameServer.ClientEndpoint("http://localhost:2379", 0, 0));
            assertThatThrownBy(() -> names.clientEndpoints("example.org", "blue", false, ignored -> {}))
                    .hasMessageContaining("http://localhost:2379 does not use TLS");
            assertThatThrownBy(() -> names.clientEndpoints("example.org", "", true, ignored -> {}))
                    .hasMessage("no endpoints in the SRV records of example.org");
        }
    }
}
