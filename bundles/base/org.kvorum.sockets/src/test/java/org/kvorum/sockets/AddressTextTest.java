// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

final class AddressTextTest {
    @Test
    void printsAddressesAsGoDoes() throws Exception {
        assertThat(text("127.0.0.1")).isEqualTo("127.0.0.1:2379");
        assertThat(text("::1")).isEqualTo("[::1]:2379");
        assertThat(text("::")).isEqualTo("[::]:2379");
        assertThat(text("2001:db8:0:1:0:0:0:9")).isEqualTo("[2001:db8:0:1::9]:2379");
        assertThat(text("fe80:1:2:3:4:5:6:0")).isEqualTo("[fe80:1:2:3:4:5:6:0]:2379");
    }

    private static String text(String host) throws Exception {
        return AddressText.of(new InetSocketAddress(InetAddress.getByName(host), 2379));
    }
}
