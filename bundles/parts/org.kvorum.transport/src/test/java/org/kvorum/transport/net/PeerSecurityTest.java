// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.time.InstantSource;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.kvorum.settings.MemberSettings;

final class PeerSecurityTest {
    private static @Nullable InetAddress localAddress(String gates, String advertised) throws IOException {
        var settings = Map.of(
                "listen-peer-urls", "http://127.0.0.1:2380",
                "initial-advertise-peer-urls", advertised,
                "feature-gates", gates);
        try (var security = new PeerSecurity(new MemberSettings(settings), InstantSource.system())) {
            return security.localAddress();
        }
    }

    @Test
    void connectsFromTheFirstAdvertisedAddressThatOthersCanReach() throws IOException {
        var urls = "http://name:2380,http://127.0.0.1:2380,http://192.0.2.7:2380,http://192.0.2.8:2380";
        assertThat(localAddress("SetMemberLocalAddr=true", urls)).isEqualTo(InetAddress.getByName("192.0.2.7"));
        assertThat(localAddress("SetMemberLocalAddr=true", "https://[2001:db8::1]:2380"))
                .isEqualTo(InetAddress.getByName("2001:db8::1"));
    }

    @Test
    void letsTheSystemSelectTheAddressOtherwise() throws IOException {
        assertThat(localAddress("", "http://192.0.2.7:2380")).isNull();
        assertThat(localAddress("SetMemberLocalAddr=false", "http://192.0.2.7:2380"))
                .isNull();
        assertThat(localAddress("SetMemberLocalAddr=true", "http://127.0.0.1:2380"))
                .isNull();
        assertThat(localAddress("SetMemberLocalAddr=true", "unix://m1")).isNull();
    }
}
