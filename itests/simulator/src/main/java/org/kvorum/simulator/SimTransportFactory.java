// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.util.List;
import org.kvorum.api.env.Environment;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerListener;
import org.kvorum.api.transport.TransportFactory;

/** Opens transports on one machine of the simulated network. */
record SimTransportFactory(SimNetwork network, String machine) implements TransportFactory {
    @Override
    public PeerListener listen(List<String> urls, Environment environment) {
        return new SimListener(network, machine, urls, environment);
    }

    @Override
    public PeerClient openClient(Environment environment) {
        // While a member opens, it blocks the simulation, so responses must come at once or not at all.
        return new SimPeerClient(network, machine, null, environment);
    }
}
