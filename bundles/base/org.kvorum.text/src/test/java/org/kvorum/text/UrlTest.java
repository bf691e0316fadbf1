// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UrlTest {
    /** The file contains the responses of etcd 3.7.5. */
    @ParameterizedTest
    @CsvFileSource(resources = "urls.txt", delimiter = '\t', quoteCharacter = '`')
    void parsesTheUrlsOfMembersAsEtcdDoes(String text, String response) {
        String ours;
        try {
            var url = Url.ofMember(text);
            ours = url.isSocket()
                    ? "socket " + url.socketFile()
                    : url.scheme() + " [" + url.host() + "] [" + url.port() + "]";
        } catch (IllegalArgumentException e) {
            ours = String.valueOf(e.getMessage());
        }

        assertThat(ours).isEqualTo(response);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"http://[kv]:1", "http://[1.2.3.4]:1", "http://[::g]:1", "http://[::1%25]:1", "http://[]:1"})
    void bracketsNeedAnAddressOfIpv6(String text) {
        assertThatThrownBy(() -> Url.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @CsvSource({"kv_1:2380, kv_1, 2380", "[::1]:0, ::1, 0", ":65535, '', 65535"})
    void splitsHostAndPort(String text, String host, int port) {
        assertThat(HostPort.parse(text)).isEqualTo(new HostPort(host, port)).hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv", "kv:", "kv:65536", "kv:+1", "kv:99999999999", "::1:80", "[::1]", "[::1]x:1", "a]:1"})
    void refusesOtherAddresses(String text) {
        assertThatThrownBy(() -> HostPort.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }
}
