// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.Kind;
import org.kvorum.cli.flags.WordReader;
import org.kvorum.proxy.gateway.GatewayCommand;
import org.kvorum.proxy.grpc.GrpcProxyCommand;

final class ProxiesTest {
    @Test
    void acceptsFlagsBeforeTheCommand() {
        assertThat(Proxies.withCommandFirst("gateway", "--endpoints=a:1", "start"))
                .containsExactly("gateway", "start", "--endpoints=a:1");
        assertThat(Proxies.withCommandFirst("gateway", "start", "--endpoints=a:1"))
                .containsExactly("gateway", "start", "--endpoints=a:1");
        assertThat(Proxies.withCommandFirst("grpc-proxy", "--help")).containsExactly("grpc-proxy", "--help");
    }

    /** In etcd, these are the flags of the type StringSlice. Any other flag keeps its last value. */
    @Test
    void repeatedFlagsAddToTheSameListsAsInEtcd() {
        var proxy = GrpcProxyCommand.command().flags();
        assertThat(lists(GatewayCommand.command().flags())).containsExactly("endpoints");
        assertThat(lists(proxy)).containsExactlyInAnyOrder("endpoints", "listen-cipher-suites");

        var words = "--listen-cipher-suites=a,b --listen-cipher-suites=c --namespace=a --namespace=b";
        var values = new WordReader(proxy).read(List.of(words.split(" "))).values();
        assertThat(values.list("listen-cipher-suites")).containsExactly("a", "b", "c");
        assertThat(values.text("namespace")).isEqualTo("b");
    }

    private static List<String> lists(List<Flag> flags) {
        return flags.stream()
                .filter(flag -> flag.kind() == Kind.LIST)
                .map(Flag::name)
                .toList();
    }
}
