// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.kvorum.api.env.Environment;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerListener;
import org.kvorum.api.transport.TransportFactory;
import org.kvorum.settings.MemberSettings;
import org.kvorum.text.MemberUrl;
import org.kvorum.transport.net.HttpPeerClient;
import org.kvorum.transport.net.HttpRequests;
import org.kvorum.transport.net.PeerLoop;
import org.kvorum.transport.net.PeerSecurity;
import org.osgi.service.component.annotations.Component;

/** Creates transports over Netty. Thread-safe. */
@Component
public final class NettyTransportFactory implements TransportFactory {

    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(2);

    private final Metrics metrics;
    private final MemberSettings settings;

    /** Creates a factory for transports without metrics. */
    public NettyTransportFactory() {
        this(Metrics.none(), MemberSettings.DEFAULTS);
    }

    /** Creates a factory for transports with metrics. */
    public NettyTransportFactory(Metrics metrics) {
        this(metrics, MemberSettings.DEFAULTS);
    }

    private NettyTransportFactory(Metrics metrics, MemberSettings settings) {
        this.metrics = metrics;
        this.settings = settings;
    }

    @Override
    public TransportFactory measuredBy(Metrics metrics, Environment environment) {
        return new NettyTransportFactory(metrics, settings);
    }

    @Override
    public TransportFactory securedBy(MemberSettings settings) {
        return new NettyTransportFactory(metrics, settings);
    }

    @Override
    public PeerListener listen(List<String> urls, Environment environment) throws IOException {
        return new NettyListener(
                urls.stream().map(MemberUrl::ofPeer).toList(), environment, security(environment), metrics);
    }

    @Override
    public PeerClient openClient(Environment environment) throws IOException {
        var loop = PeerLoop.start(security(environment));
        var requests = new HttpRequests(loop, DIAL_TIMEOUT);
        return new HttpPeerClient(loop, requests, headers -> {}, () -> {
            loop.run(requests::close);
            loop.close();
        });
    }

    private PeerSecurity security(Environment environment) throws IOException {
        return new PeerSecurity(settings, environment.clock());
    }
}
