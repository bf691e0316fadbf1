// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MemberUrlTest {
    @ParameterizedTest
    @CsvSource({
        "http://localhost:2379, false, false, localhost, 2379",
        "https://[::1]:2379, true, false, ::1, 2379",
        "http://0.0.0.0:0, false, false, 0.0.0.0, 0",
        "unix://localhost:0, false, true, localhost:0, 0",
        "unix:///run/kvorum.sock, false, true, /run/kvorum.sock, 0",
        "unixs://m0:1, true, true, m0:1, 0"
    })
    void parsesListenUrls(String text, boolean secure, boolean unix, String host, int port) {
        assertThat(MemberUrl.ofListener(text)).isEqualTo(new MemberUrl(text, secure, unix, host, port));
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:2379", "ftp://localhost:2379", "http://localhost", "http://:2379"})
    void refusesInvalidListenUrls(String text) {
        assertThatThrownBy(() -> MemberUrl.ofListener(text)).isInstanceOf(IllegalArgumentException.class);
    }
}
