// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.cluster.MemberDiscoveryRequest;
import org.kvorum.client.dns.SrvRecord;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.sim.Simulation;
import org.kvorum.settings.MemberSettings;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.discovery.DiscoveryException;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;

/** Tests with simulated time and a real name server. */
final class DnsDiscoveryTest {
    private static final String THREE = """
            _etcd-server._tcp 60 IN SRV 0 0 2380 infra0
            _etcd-server._tcp 60 IN SRV 0 0 2380 infra1
            _etcd-server._tcp 60 IN SRV 0 0 2390 infra2
            infra0 60 IN A 127.0.1.10
            infra1 60 IN A 127.0.1.11
            """;

    private final Simulation simulation = new Simulation(1);
    private final EventLoop loop = simulation.newEnvironment("member").newEventLoop("start", failure -> {
        throw new AssertionError(failure);
    });
    private ZoneServer server;

    @BeforeEach
    void startServer() throws IOException {
        server = ZoneServer.start();
    }

    @AfterEach
    void stopServer() throws Exception {
        server.stop();
    }

    @Test
    void findsTheOwnRecordByItsAddress() {
        server.load(THREE + "infra2 60 IN A 127.0.1.12\n");

        assertThat(found("--name=b", "--initial-advertise-peer-urls=http://127.0.1.11:2380"))
                .isEqualTo(new DiscoveredCluster(
                        "0=http://infra0.example.org:2380,b=http://infra1.example.org:2380,"
                                + "1=http://infra2.example.org:2390",
                        "etcd-cluster"));
    }

    @Test
    void findsTheOwnRecordByItsName() {
        server.load(THREE + "infra2 60 IN A 127.0.1.12\n");

        assertThat(found("--name=c", "--initial-advertise-peer-urls=http://infra2.example.org:2390")
                        .initialCluster())
                .endsWith(",c=http://infra2.example.org:2390");
    }

    @Test
    void usesSeparateRecordsForTlsPeers() {
        server.load("""
                _etcd-server-ssl._tcp 60 IN SRV 0 0 2380 infra0
                infra0 60 IN A 127.0.1.10
                """);

        assertThat(found("--name=a", "--initial-advertise-peer-urls=https://127.0.1.10:2380")
                        .initialCluster())
                .isEqualTo("a=https://infra0.example.org:2380");
    }

    @Test
    void oneDomainHoldsSeveralClustersByName() {
        server.load("""
                _etcd-server-blue._tcp 60 IN SRV 0 0 2380 infra0
                _etcd-server._tcp 60 IN SRV 0 0 2380 elsewhere
                infra0 60 IN A 127.0.1.10
                elsewhere 60 IN A 127.0.1.11
                """);

        assertThat(found(
                                "--name=a",
                                "--initial-advertise-peer-urls=http://127.0.1.10:2380",
                                "--discovery-srv-name=blue")
                        .initialCluster())
                .isEqualTo("a=http://infra0.example.org:2380");
    }

    @Test
    void supportsIpv6Addresses() {
        server.load("""
                _etcd-server._tcp 60 IN SRV 0 0 2380 infra0
                _etcd-server._tcp 60 IN SRV 0 0 2380 infra1
                infra0 60 IN AAAA fd00::10
                infra1 60 IN AAAA fd00::11
                infra1 60 IN A 127.0.1.11
                """);

        assertThat(found("--name=b", "--initial-advertise-peer-urls=http://[fd00:0:0::11]:2380")
                        .initialCluster())
                .isEqualTo("0=http://infra0.example.org:2380,b=http://infra1.example.org:2380");
    }

    @Test
    void aNumberAsTheOwnNameIsNotGivenToAnotherMember() {
        server.load(THREE + "infra2 60 IN A 127.0.1.12\n");

        assertThat(found("--name=0", "--initial-advertise-peer-urls=http://127.0.1.11:2380")
                        .initialCluster())
                .isEqualTo(
                        "1=http://infra0.example.org:2380,0=http://infra1.example.org:2380,2=http://infra2.example.org:2390");
    }

    @Test
    void waitsUntilAllTargetsResolve() {
        server.load(THREE);
        var search = search("--name=b", "--initial-advertise-peer-urls=http://127.0.1.11:2380");
        simulation.runFor(Duration.ofSeconds(10));
        assertThat(search).isNotDone();

        server.load(THREE + "infra2 60 IN A 127.0.1.12\n");
        simulation.runFor(Duration.ofSeconds(30));
        assertThat(search).isCompleted();
    }

    @Test
    void waitsForTheRecordsAndForTheNameServer() throws Exception {
        var search = search("--name=c", "--initial-advertise-peer-urls=http://infra2.example.org:2390");
        simulation.runFor(Duration.ofSeconds(2));
        server.load("_etcd-server._tcp 60 IN SRV 0 0 2380 infra0\ninfra0 60 IN A 127.0.1.10\n");
        simulation.runFor(Duration.ofSeconds(10));
        assertThat(search).isNotDone();

        server.load(THREE + "infra2 60 IN A 127.0.1.12\n");
        simulation.runFor(Duration.ofSeconds(30));
        assertThat(search).isCompleted();
    }

    @Test
    void retriesAnUnavailableServerUntilTheSearchIsCanceled() throws Exception {
        server.stop();
        var search = search("--name=a", "--initial-advertise-peer-urls=http://127.0.1.10:2380");
        simulation.runFor(Duration.ofSeconds(5));
        assertThat(search).isNotDone();

        search.cancel(false);
        simulation.runUntilIdle();
    }

    /** Consul's documentation, dns_config: three records in a UDP response without EDNS, and no TC flag by default. */
    @Test
    void findsAllMembersInConsul() {
        server.load(members(5));
        server.behave((query, response, tcp) -> {
            if (!tcp && query.getOPT() == null) {
                keep(response, 3);
            }
        });
        assertThat(found().initialCluster().split(",")).hasSize(5);
    }

    /** RFC 1035, section 4.2.1, and RFC 6891: 5 members need EDNS or TCP, and 20 need TCP. */
    @ParameterizedTest
    @CsvSource({"5,false,true", "20,true,true", "20,false,false"})
    void aTruncatedResponseIsNeverUsed(int count, boolean tcpWorks, boolean bootstraps) {
        server.load(members(count));
        server.behave((_, _, tcp) -> {
            if (tcp && !tcpWorks) {
                throw new IOException("closes the connection");
            }
        });
        assertThat(found().initialCluster().split(",")).hasSize(bootstraps ? count : 1);
    }

    @Test
    void aResponseThatIsTruncatedOverTcpIsNotUsed() {
        server.load(members(5));
        server.behave((_, response, _) -> {
            if (keep(response, 4)) {
                response.getHeader().setFlag(Flags.TC);
            }
        });
        assertThat(found().initialCluster()).isEqualTo("nothing");
    }

    /** RFC 6891, section 7. */
    @Test
    void usesAServerWithoutEdns() {
        server.load(members(5));
        server.behave((query, response, _) -> {
            if (query.getOPT() != null) {
                fail(response, Rcode.FORMERR);
            }
        });
        assertThat(found().initialCluster().split(",")).hasSize(5);
    }

    /** A cluster that changes to TLS has records of both services. */
    @Test
    void aServiceWhoseLookupFailsDoesNotCountAsEmpty() {
        server.load(members(2) + "_etcd-server-ssl._tcp 60 IN SRV 0 0 2380 tls\ntls 60 IN A 127.0.1.99\n");
        server.behave(failing("_etcd-server-ssl.*", Rcode.SERVFAIL));
        var search = search();
        simulation.runFor(Duration.ofSeconds(5));
        assertThat(search).isNotDone();

        server.behave((_, _, _) -> {});
        simulation.runFor(Duration.ofSeconds(30));
        assertThat(search.join().initialCluster().split(",")).hasSize(3);
    }

    /** Kubernetes adds the node's search domains to a pod's, and sets ndots to 5 (DNS for Services and Pods). */
    @ParameterizedTest
    @CsvSource({"example.org,5", "example.org,1", "etcd,5", "etcd,1"})
    void aFailingSearchDomainDoesNotMatter(String domain, int ndots) throws IOException {
        server.load(members(3) + members(3).replace("._tcp", "._tcp.etcd"));
        server.behave(failing(".*\\.corp\\.test\\.", Rcode.SERVFAIL));
        var client = searching(ndots, "corp.test.", "example.org.");
        assertThat(new SrvCluster(client, "a", List.of("http://127.0.1.10:2380"))
                        .find(domain, "")
                        .split(","))
                .hasSize(3);
    }

    /** resolv.conf(5): a name with fewer than ndots dots is first looked up in the search domains. */
    @ParameterizedTest
    @CsvSource({"1,2380", "3,2380", "4,2390", "5,2390"})
    void ndotsDecidesWhichNameComesFirst(int ndots, int port) throws IOException {
        server.load("_s._tcp 60 IN SRV 0 0 2380 a\n_s._tcp.example.org 60 IN SRV 0 0 2390 a\n");
        assertThat(searching(ndots, "example.org.")
                        .services("_s._tcp.example.org")
                        .records())
                .extracting(SrvRecord::port)
                .containsExactly(port);
    }

    /** RFC 4592, section 2.2.1: a wildcard answers a query for another type with no error and no records. */
    @Test
    void theSearchPassesAWildcardAndFollowsAnAlias() throws IOException {
        server.load("*.wild 60 IN A 127.0.1.1\n_s._tcp.etcd 60 IN CNAME real\nreal 60 IN SRV 0 0 2380 a\n");
        assertThat(searching(5, "wild.example.org.", "example.org.").services("_s._tcp.etcd"))
                .isEqualTo(new DnsClient.Services(
                        "_s._tcp.etcd.example.org.", List.of(new SrvRecord(0, 0, 2380, "a.example.org"))));
    }

    /** RFC 1034, section 5.3.3: after a server's failure, the resolver asks the next one. */
    @ParameterizedTest
    @ValueSource(ints = {Rcode.SERVFAIL, Rcode.REFUSED})
    void asksTheNextServerAfterAFailure(int code) throws Exception {
        server.load(members(3));
        var broken = ZoneServer.start();
        try {
            broken.behave(failing(".*", code));
            var both = new DnsClient(List.of(broken.socketAddress(), server.socketAddress()), List.of(), 1, false);
            assertThat(both.services("_etcd-server._tcp.example.org").records()).hasSize(3);
            assertThatThrownBy(() -> DnsClient.at(broken.socketAddress()).services("_etcd-server._tcp.example.org"))
                    .hasMessageEndingWith("the server responded with " + Rcode.string(code));
        } finally {
            broken.stop();
        }
        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("dnsjava"));
    }

    private DnsClient searching(int ndots, String... domains) {
        var search = Stream.of(domains).map(Name::fromConstantString).toList();
        return new DnsClient(List.of(server.socketAddress()), search, ndots, false);
    }

    /** Returns records with long names. The first member has the default address of {@link #search}. */
    private static String members(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "_etcd-server._tcp 60 IN SRV 0 0 2380 %1$s\n%1$s 60 IN A 127.0.1.%2$d\n"
                        .formatted("m" + i + "." + "x".repeat(60) + "." + "y".repeat(20), 10 + i))
                .collect(Collectors.joining());
    }

    /** Removes the later records, but keeps that of the first member; returns whether there were any. */
    private static boolean keep(Message response, int count) {
        var surplus = response.getSection(Section.ANSWER).stream()
                .sorted()
                .skip(count)
                .toList();
        surplus.forEach(record -> response.removeRecord(record, Section.ANSWER));
        return !surplus.isEmpty();
    }

    private static ZoneServer.Quirk failing(String names, int code) {
        return (query, response, _) -> {
            if (query.getQuestion().getName().toString().matches(names)) {
                fail(response, code);
            }
        };
    }

    private static void fail(Message response, int code) {
        response.removeAllRecords(Section.ANSWER);
        response.getHeader().setRcode(code);
    }

    @Test
    void refusesARecordWithAnotherScheme() {
        server.load(THREE + "infra2 60 IN A 127.0.1.12\n");

        assertThatThrownBy(() -> found("--name=b", "--initial-advertise-peer-urls=https://127.0.1.11:2380"))
                .hasCauseInstanceOf(DiscoveryException.class)
                .hasMessageContaining("bootstrap at http://infra1.example.org:2380 from DNS has scheme mismatch"
                        + " with expected peer https://127.0.1.11:2380");
    }

    @Test
    void refusesInvalidSettings() {
        assertThatThrownBy(() -> found("--name=a", "--initial-advertise-peer-urls=unix://a.sock"))
                .hasMessageContaining("--initial-advertise-peer-urls has none: unix://a.sock");
        assertThatThrownBy(() -> found("--discovery-srv="))
                .hasMessageContaining("--discovery-mode=dns requires --discovery-srv");
        assertThatThrownBy(() -> found("--discovery-dns-server=x:y:z"))
                .hasMessageContaining("--discovery-dns-server \"x:y:z\" is not of the form host or host:port");
    }

    private DiscoveredCluster found(String... flags) {
        var search = search(flags);
        simulation.runFor(Duration.ofSeconds(1));
        return search.getNow(new DiscoveredCluster("nothing", ""));
    }

    private CompletableFuture<DiscoveredCluster> search(String... flags) {
        var values = new HashMap<>(Map.of(
                "name", "a",
                "initial-advertise-peer-urls", "http://127.0.1.10:2380",
                "initial-cluster-token", "etcd-cluster",
                "discovery-srv", "example.org",
                "discovery-srv-name", "",
                "discovery-dns-server", server.address()));
        for (var flag : flags) {
            int equals = flag.indexOf('=');
            values.put(flag.substring(2, equals), flag.substring(equals + 1));
        }
        return new DnsDiscovery()
                .discover(new MemberDiscoveryRequest(new MemberSettings(values), loop, (self, token) -> 0));
    }
}
