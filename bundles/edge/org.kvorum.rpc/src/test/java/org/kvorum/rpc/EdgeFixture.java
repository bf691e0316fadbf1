// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.kvorum.http.EventLoops;
import org.kvorum.http.call.ResponseBuffers;
import org.kvorum.http.grpc.Mounts;
import org.kvorum.itests.support.Await;
import org.kvorum.rpc.endpoints.PageMounts;
import org.kvorum.rpc.fake.FakeMember;
import org.kvorum.settings.MemberSettings;

/** A client edge on a free loopback port, and a client. */
final class EdgeFixture implements AutoCloseable {
    final FakeMember member;
    final CountingMetrics metrics = new CountingMetrics();
    final Mounts mounts = new Mounts(metrics, ClientEdge.TRAFFIC_PREFIX);
    final EventLoops loops = EventLoops.start(2);
    final ClientEdge edge;

    /** The pages of other bundles. */
    final PageMounts pages = new PageMounts();

    final int port;
    final ManagedChannel channel;

    EdgeFixture() {
        this(new FakeMember(), Map.of());
    }

    EdgeFixture(FakeMember member, Map<String, String> settings) {
        this(member, settings, new TestEnvironment());
    }

    EdgeFixture(FakeMember member, Map<String, String> settings, TestEnvironment environment) {
        this.member = member;
        this.edge =
                new ClientEdge(member, config(settings), environment, metrics, metrics, mounts, pages, loops, List::of);
        this.port = edge.addresses().get(0) instanceof InetSocketAddress inet ? inet.getPort() : 0;
        this.channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    static MemberSettings config(Map<String, String> settings) {
        var values = new HashMap<>(Map.of(
                "listen-client-urls",
                "http://127.0.0.1:0",
                "election-timeout",
                "50",
                "data-dir",
                "absent",
                "tls-provider",
                "boringssl"));
        values.putAll(settings);
        return new MemberSettings(values);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        edge.close();
        loops.close();
        // Threads that produce responses may still be ending.
        Await.every(1).until("all response buffers are released", () -> ResponseBuffers.unreleased() == 0);
    }
}
