// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EndpointTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            host:1,                   host,      host:1, false
            :1,                       localhost, :1,     false
            HTTPS://u:p@a_b:1/v3?x=1, a_b,       a_b:1,  true
            http://[::1]:1?x,         ::1,       [::1]:1, false
            unix:///run/s,            localhost, /run/s, false
            unixs:s:1,                localhost, s:1,    true
            """)
    void readsWhatGoAccepts(String text, String host, String authority, boolean tls) {
        var endpoint = Endpoint.parse(text);
        Dialer.check(text);
        assertThat(List.of(endpoint.host(), endpoint.authority(), endpoint.usesTls(false)))
                .containsExactly(host, authority, tls);
    }
}
