// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ServerAddressTest {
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
        assertThat(NameServer.parse(text)).hasToString(written);
    }

    @ParameterizedTest
    @ValueSource(strings = {":53", "a:", "a:b", "a:0", "a:65536", "[::1]:"})
    void nameServerHasAHostAndAPortThatExists(String text) {
        assertThatThrownBy(() -> NameServer.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }
}
