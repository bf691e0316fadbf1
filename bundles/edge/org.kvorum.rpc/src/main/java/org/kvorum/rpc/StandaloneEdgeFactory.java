// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import java.net.SocketAddress;
import java.util.List;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.ClientEdgeFactory;
import org.kvorum.api.rpc.ClientEdgeFactory.Edge;
import org.kvorum.api.rpc.RpcServiceFactory;
import org.kvorum.api.telemetry.TelemetryFactory.Telemetry;
import org.kvorum.http.EventLoops;
import org.kvorum.http.grpc.Mounts;
import org.kvorum.rpc.endpoints.PageMounts;
import org.kvorum.settings.MemberSettings;

/** Opens client edges without OSGi. Each has its own event loops. */
public final class StandaloneEdgeFactory implements ClientEdgeFactory {
    /** Creates the factory. */
    public StandaloneEdgeFactory() {}

    @Override
    public Edge open(
            KvorumMember member,
            MemberSettings settings,
            Environment environment,
            Telemetry telemetry,
            List<RpcServiceFactory> further) {
        var mounts = new Mounts(telemetry.metrics(), ClientEdge.TRAFFIC_PREFIX);
        further.stream()
                .flatMap(factory -> factory.create(member, environment).stream())
                .forEach(mounts::mount);
        var loops = EventLoops.start(environment.processors());
        try {
            var edge = new ClientEdge(
                    member,
                    settings,
                    environment,
                    telemetry.metrics(),
                    telemetry.exposition(),
                    mounts,
                    new PageMounts(),
                    loops,
                    List::of);
            return new OpenEdge(edge, loops);
        } catch (RuntimeException e) {
            loops.close();
            throw e;
        }
    }

    private record OpenEdge(Edge edge, EventLoops loops) implements Edge {
        @Override
        public List<SocketAddress> addresses() {
            return edge.addresses();
        }

        @Override
        public void close() {
            edge.close();
            loops.close();
        }
    }
}
