// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.fixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.cluster.MemberDiscoveryRequest;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.sim.Simulation;
import org.kvorum.settings.MemberSettings;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.discovery.DiscoveryException;

final class StaticDiscoveryTest {
    private final EventLoop loop = new Simulation(1).newEnvironment("a").newEventLoop("start", failure -> {});

    @Test
    void returnsTheConfiguredListAtOnce() {
        assertThat(discover("b=http://b:2380,a=http://a:2380,b=http://[::1]:2381"))
                .isEqualTo(
                        new DiscoveredCluster("a=http://a:2380,b=http://[::1]:2381,b=http://b:2380", "etcd-cluster"));
    }

    @Test
    void ignoresSuperfluousCommas() {
        assertThat(discover("a=http://a:2380,,").initialCluster()).isEqualTo("a=http://a:2380");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''|lists no member",
                "a|\"a\" is not of the form name=url",
                "=http://a:1|\"=http://a:1\" is not of the form name=url",
                "a=|URL scheme must be http, https, unix, or unixs: ",
                "a=ftp://a:1|URL scheme must be http, https, unix, or unixs: ftp://a:1",
                "a=http://a|URL address does not have the form \"host:port\": http://a",
                "a=http://::1:2380|invalid port \"::1:2380\" after host",
                "a=http://a:1/b|URL must not contain a path: http://a:1/b",
            })
    void refusesInvalidListsWithTheReason(String list, String complaint) {
        assertThatThrownBy(() -> discover(list))
                .hasCauseInstanceOf(DiscoveryException.class)
                .hasMessageContaining("--initial-cluster")
                .hasMessageContaining(complaint);
    }

    private DiscoveredCluster discover(String list) {
        var config = new MemberSettings(Map.of("initial-cluster", list, "initial-cluster-token", "etcd-cluster"));
        return new StaticDiscovery()
                .discover(new MemberDiscoveryRequest(config, loop, (self, token) -> 0))
                .join();
    }
}
