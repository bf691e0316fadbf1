// SPDX-License-Identifier: Apache-2.0
package org.kvorum.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.watch.WatchEvent.EventType;
import java.net.URI;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@KvorumTest(members = 3)
@Tag("full")
class LeaseExpiryTest {
    @Test
    void aKeyIsDeletedWithItsLease(List<URI> endpoints) throws Exception {
        var events = new LinkedBlockingQueue<EventType>();
        try (var client = Jetcd.client(endpoints);
                var watcher = Jetcd.watch(client, "session", event -> events.add(event.getEventType()))) {
            assertThat(watcher).isNotNull();
            long lease = client.getLeaseClient().grant(4).get().getID();
            var leased = PutOption.builder().withLeaseId(lease).build();
            client.getKVClient()
                    .put(Jetcd.bytes("session"), Jetcd.bytes("alive"), leased)
                    .get();
            assertThat(events.take()).isEqualTo(EventType.PUT);
            assertThat(events.take()).isEqualTo(EventType.DELETE);
            assertThat(Jetcd.get(client.getKVClient(), "session")).isEmpty();
        }
    }

    @Test
    void aLeaseThatIsKeptAliveSurvivesTheLeader(KvorumCluster cluster) throws Exception {
        try (var client = Jetcd.client(cluster.endpoints())) {
            long lease = client.getLeaseClient().grant(600).get().getID();
            var leased = PutOption.builder().withLeaseId(lease).build();
            client.getKVClient()
                    .put(Jetcd.bytes("kept"), Jetcd.bytes("alive"), leased)
                    .get();
            var lost = cluster.leader();
            lost.kill();
            // until then, the members answer that there is no leader, as in etcd
            assertThat(cluster.leader()).isNotSameAs(lost);
            assertThat(client.getLeaseClient().keepAliveOnce(lease).get().getTTL())
                    .isEqualTo(600);
            assertThat(Jetcd.get(client.getKVClient(), "kept")).containsExactly("alive");
            cluster.start();
        }
    }
}
