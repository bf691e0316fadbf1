// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.transport.PeerHandler;
import org.kvorum.api.transport.PeerListener;
import org.kvorum.api.transport.PeerService;
import org.kvorum.api.transport.RecoveringPeerHandler;
import org.kvorum.api.transport.Transport;
import org.kvorum.api.transport.TransportOptions;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.sim.PowerFailure;
import org.kvorum.raft.Message;

/** The port of a member that does not run yet. While the member is idle, the others call it as real streams would. */
final class SimListener implements PeerListener {
    private final SimNetwork network;
    private final String machine;
    private final List<String> urls;
    private final Environment environment;
    private @Nullable Idle idle;
    private @Nullable TransportOptions options;
    private Consumer<Message.InstallSnapshot> received = message -> {};

    /** A recovering member, and the loop of its port. */
    record Idle(SimListener listener, String machine, EventLoop loop, RecoveringPeerHandler handler) {}

    SimListener(SimNetwork network, String machine, List<String> urls, Environment environment) {
        this.network = network;
        this.machine = machine;
        this.urls = urls;
        this.environment = environment;
    }

    @Override
    public Transport open(TransportOptions options, PeerHandler handler, PeerService service) {
        return new SimTransport(network, machine, options, environment, handler, service);
    }

    @Override
    public void serveRecovering(RecoveringPeerHandler handler) {
        var now = new Idle(this, machine, newLoop(environment), handler);
        idle = now;
        network.idle(urls.get(0), now);
        beCalled(now);
    }

    static EventLoop newLoop(Environment environment) {
        return environment.newEventLoop("transport", failure -> {
            if (!(failure instanceof PowerFailure)) {
                throw new AssertionError(failure);
            }
        });
    }

    private void beCalled(Idle now) {
        now.loop.schedule(network.dice().millis(100, 900), () -> {
            for (var other : network.everybody()) {
                other.call(urls)
                        .ifPresent(call -> network.carry(
                                other.machine(), machine, () -> now.loop.execute(() -> now.handler.called(call))));
            }
            beCalled(now);
        });
    }

    @Override
    public void receiveDatabases(TransportOptions given, Consumer<Message.InstallSnapshot> receiver) {
        options = given;
        received = receiver;
    }

    /** Returns whether the database was saved. */
    boolean take(Message.InstallSnapshot message, Bytes content) {
        if (options == null || options.localId() != message.to()) {
            return false;
        }
        try {
            SimTransport.save(
                    environment.disk(),
                    options.snapDirectory(),
                    message.snapshot().index(),
                    content,
                    null);
        } catch (IOException e) {
            return false;
        }
        received.accept(message);
        return true;
    }

    @Override
    public void close() {
        if (idle != null) {
            network.endIdle(machine);
            idle.loop.close();
            idle = null;
        }
    }
}
