// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.discovery.DiscoveryException;

final class HostPortTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.1,10.0.0.1:53",
        "10.0.0.1:5353,10.0.0.1:5353",
        "ns.example.org,ns.example.org:53",
        "fd00::1,[fd00::1]:53",
        "[fd00::1],[fd00::1]:53",
        "[fd00::1]:5353,[fd00::1]:5353"
    })
    void nameServerMayHaveAPort(String text, String written) {
        assertThat(DnsDiscovery.parse(text)).hasToString(written);
    }

    @ParameterizedTest
    @ValueSource(strings = {":53", "a:", "a:b", "a:0", "a:65536", "[::1]:"})
    void nameServerHasAHostAndAPortThatExists(String text) {
        assertThatThrownBy(() -> DnsDiscovery.parse(text)).isInstanceOf(DiscoveryException.class);
    }
}
