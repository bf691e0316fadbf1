// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.itests.support.Await.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.cluster.MemberDiscoveryRequest;
import org.kvorum.cluster.BackendMembershipFactory;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.settings.MemberSettings;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.discovery.DiscoveryException;
import org.kvorum.tls.TestCertificates;

final class EtcdDiscoveryTest {
    private static final String REGISTRY = "/_etcd/registry/t/";
    private static final Duration BACKOFF_UNIT = Duration.ofMillis(5);

    private final BackendMembershipFactory memberships = new BackendMembershipFactory();
    private final EtcdDiscovery discovery = new EtcdDiscovery();
    private final EventLoop loop = new SystemEnvironment().newEventLoop("start", failure -> {
        throw new AssertionError(failure);
    });
    private FakeService service;

    @BeforeEach
    void startService() throws IOException {
        service = new FakeService();
        service.put(REGISTRY + "_config/size", "3");
    }

    @AfterEach
    void stopService() throws InterruptedException {
        service.stop();
        loop.close();
    }

    @Test
    void theFirstRegisteredMembersAreTheInitialMembers() throws Exception {
        var b = search("b");
        await(() -> service.watcherCount() == 1);
        var a = search("a");
        await(() -> service.watcherCount() == 2);
        var c = search("c");

        var cluster = new DiscoveredCluster("b=http://b:2380,a=http://a:2380,c=http://c:2380", "t");
        assertThat(get(a)).isEqualTo(cluster);
        assertThat(get(b)).isEqualTo(cluster);
        assertThat(get(c)).isEqualTo(cluster);
    }

    @ParameterizedTest
    @CsvSource({"discovery-keepalive-time", "discovery-keepalive-timeout"})
    void zeroDisablesPings(String flag) throws Exception {
        service.put(REGISTRY + "_config/size", "1");

        assertThat(get(search("a", "--" + flag + "=0"))).isEqualTo(new DiscoveredCluster("a=http://a:2380", "t"));
    }

    @Test
    void usesTheSameKeysAsEtcd() throws Exception {
        service.put(REGISTRY + "_config/size", "1");
        get(search("a", "--initial-advertise-peer-urls=http://127.0.0.1:2380,http://127.0.0.1:7001", "--name=infra1"));

        // the first bytes of the SHA-1 of both URLs and the token
        assertThat(service.value(REGISTRY + "members/108a79632a9eb136"))
                .isEqualTo("infra1=http://127.0.0.1:2380,infra1=http://127.0.0.1:7001");
    }

    @Test
    void aSurplusMemberIsRefusedWithTheListOfInitialMembers() {
        service.put(REGISTRY + "_config/size", "1");
        service.put(REGISTRY + "members/1", "first=http://first:2380");

        assertThatThrownBy(() -> get(search("a")))
                .hasCauseInstanceOf(DiscoveryException.class)
                .hasMessageContaining("failed to join discovery cluster (discovery: cluster is full: its 1 members are"
                        + " first=http://first:2380)");
    }

    @Test
    void aRegisteredMemberMaySearchAgain() throws Exception {
        var first = search("a");
        await(() -> service.watcherCount() == 1);
        first.cancel(false);
        await(() -> service.watcherCount() == 0);

        var again = search("a");
        service.put(REGISTRY + "members/1", "b=http://b:2380");
        service.put(REGISTRY + "members/2", "c=http://c:2380");
        assertThat(get(again).initialCluster()).isEqualTo("a=http://a:2380,b=http://b:2380,c=http://c:2380");
    }

    @Test
    void anotherMemberWithTheSameUrlsIsADuplicate() throws Exception {
        var a = search("a");
        await(() -> service.watcherCount() == 1);

        assertThatThrownBy(() -> get(search("b", "--initial-advertise-peer-urls=http://a:2380")))
                .hasMessageContaining("discovery: found duplicate id")
                .hasMessageContaining("is a=http://a:2380, this member is b=http://a:2380");
        assertThat(a).isNotDone();
    }

    @Test
    void refusesTwoMembersWithTheSameName() {
        service.put(REGISTRY + "_config/size", "2");
        service.put(REGISTRY + "members/1", "a=http://b:2380");

        assertThatThrownBy(() -> get(search("a")))
                .hasMessageContaining("discovery: found duplicate name: a=http://b:2380 and a=http://a:2380");
    }

    @Test
    void refusesAMissingOrInvalidSize() {
        assertThatThrownBy(() -> get(search("a", "--discovery-token=other")))
                .hasMessageContaining(
                        "discovery: size key not found: the service has no" + " /_etcd/registry/TOKEN/_config/size");
        service.put(REGISTRY + "_config/size", "many");
        assertThatThrownBy(() -> get(search("a"))).hasMessageContaining("discovery: size key is bad: \"many\"");
        service.put(REGISTRY + "_config/size", "0");
        assertThatThrownBy(() -> get(search("a"))).hasMessageContaining("discovery: size key is bad: \"0\"");
    }

    @Test
    void theSearchSurvivesFailedEndpointsAndLostWatches() throws Exception {
        var a = search("a", "--discovery-endpoints=http://127.0.0.1:1," + service.endpoint());
        await(() -> service.watcherCount() == 1);
        service.dropWatchers();
        await(() -> service.watcherCount() == 1);
        service.put(REGISTRY + "members/1", "b=http://b:2380");
        service.put(REGISTRY + "members/2", "c=http://c:2380");

        assertThat(get(a).initialCluster()).startsWith("a=http://a:2380,");
    }

    @Test
    void connectsOverTls(@TempDir Path directory) throws Exception {
        var authority = TestCertificates.authority(directory, "ca");
        var secure = new FakeService(authority.issue("registry", "127.0.0.1"));
        try {
            secure.put(REGISTRY + "_config/size", "1");
            var endpoint = "--discovery-endpoints=" + secure.endpoint();
            var trust = "--discovery-cacert=" + authority.file();
            assertThat(get(search("a", endpoint, trust))).isNotNull();
            // Without a scheme, a flag for TLS is enough.
            assertThat(get(search("a", endpoint.replace("https://", ""), trust)))
                    .isNotNull();
            assertThat(get(search("a", endpoint, "--discovery-insecure-skip-tls-verify=true")))
                    .isNotNull();
            assertThatThrownBy(() -> get(search("a", endpoint, "--discovery-cacert=absent.pem")))
                    .hasMessageContaining("open absent.pem: no such file or directory");
        } finally {
            secure.stop();
        }
    }

    @Test
    void authenticatesIfTheServiceRequiresIt() throws Exception {
        service.put(REGISTRY + "_config/size", "1");
        assertThat(get(search("a", "--discovery-user=root:secret"))).isNotNull();
        service.requirePassword("secret");
        assertThat(get(search("a", "--discovery-user=root:secret"))).isNotNull();
        assertThat(get(search("a", "--discovery-user=root", "--discovery-password=secret")))
                .isNotNull();
        assertThatThrownBy(() -> get(search("a", "--discovery-user=root:wrong")))
                .hasMessageContaining("authentication failed, invalid user ID or password");
        assertThatThrownBy(() -> get(search("a"))).hasMessageContaining("user name is empty");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--discovery-endpoints=http://a|\"http://a\" is not of the form http://host:port or https://host:port",
                "--discovery-endpoints=http://a:1/b|\"http://a:1/b\" is not of the form http://host:port",
                "--discovery-endpoints=|--discovery-mode=etcd requires --discovery-endpoints and --discovery-token",
                "--discovery-token=https://discovery.etcd.io/abc|discovery: token is bad",
                "--discovery-token=a/../b|discovery: token is bad",
                "--initial-cluster-state=existing|the discovery service lists only initial members",
            })
    void refusesInvalidSettings(String flag, String complaint) {
        assertThatThrownBy(() -> get(search("a", flag)))
                .hasCauseInstanceOf(DiscoveryException.class)
                .hasMessageContaining(complaint);
    }

    private CompletableFuture<DiscoveredCluster> search(String name, String... flags) {
        var values = new HashMap<>(Map.of(
                "name",
                name,
                "initial-advertise-peer-urls",
                "http://" + name + ":2380",
                "initial-cluster-state",
                "new",
                "discovery-endpoints",
                service.endpoint(),
                "discovery-token",
                "t"));
        for (var flag : flags) {
            int equals = flag.indexOf('=');
            values.put(flag.substring(2, equals), flag.substring(equals + 1));
        }
        var request = new MemberDiscoveryRequest(
                new MemberSettings(values),
                loop,
                (self, token) ->
                        memberships.initial(self, token).members().get(0).id());
        return discovery.discover(request, BACKOFF_UNIT);
    }

    private static DiscoveredCluster get(CompletableFuture<DiscoveredCluster> search) throws Exception {
        return search.get();
    }
}
