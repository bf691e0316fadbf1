// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.sim.Simulation;

/**
 * The way from a proxy to a cluster, in virtual time. The messages of a call keep their order, but calls overtake each
 * other. Some calls break: the proxy learns that at once, while requests that are on their way still arrive.
 */
final class LossyChannel implements RpcChannel {
    private final Simulation simulation;
    private final RpcChannel cluster;
    private final EventLoop clusterLoop;
    private final EventLoop proxyLoop;

    /** Whether calls break, and messages take seconds. */
    boolean faulty = true;

    LossyChannel(Simulation simulation, RpcChannel cluster, EventLoop clusterLoop, EventLoop proxyLoop) {
        this.simulation = simulation;
        this.cluster = cluster;
        this.clusterLoop = clusterLoop;
        this.proxyLoop = proxyLoop;
    }

    @Override
    public RequestStream open(String method, Map<String, String> metadata, ResponseStream responses) {
        var call = new Call(method, metadata, responses);
        var random = simulation.random();
        boolean isWatch = method.equals(ApiMethod.WATCH.path());
        if (isWatch || random.nextInt(10) == 0) {
            proxyLoop.schedule(Duration.ofMillis(random.nextInt(isWatch ? 10_000 : 20)), call::lose);
        }
        return call;
    }

    /** One direction of a call. */
    private final class Link {
        private final EventLoop receiver;
        private long lastArrival;

        Link(EventLoop receiver) {
            this.receiver = receiver;
        }

        void send(Runnable arrival) {
            var random = simulation.random();
            long millis = random.nextInt(faulty && random.nextInt(10) == 0 ? 4_000 : 20);
            lastArrival = Math.max(lastArrival, simulation.nanos() + TimeUnit.MILLISECONDS.toNanos(millis));
            receiver.schedule(Duration.ofNanos(lastArrival - simulation.nanos()), arrival);
        }
    }

    private final class Call implements RequestStream, ResponseStream {
        private final Link up = new Link(clusterLoop);
        private final Link down = new Link(proxyLoop);
        private final ResponseStream proxy;
        private final RequestStream member;
        private boolean over;

        Call(String method, Map<String, String> metadata, ResponseStream proxy) {
            this.proxy = proxy;
            this.member = cluster.open(method, metadata, this);
        }

        void lose() {
            if (faulty && !over) {
                cancelled();
                proxy.fail(RpcException.of(ErrorCode.CONNECTION_LOST));
            }
        }

        @Override
        public void next(Bytes request) {
            if (!over) {
                up.send(() -> member.next(request));
            }
        }

        @Override
        public void halfClosed() {}

        @Override
        public void cancelled() {
            over = true;
            up.send(member::cancelled);
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(Bytes response) {
            toProxy(false, () -> proxy.send(response));
        }

        @Override
        public void complete() {
            toProxy(true, proxy::complete);
        }

        @Override
        public void fail(RpcException error) {
            toProxy(true, () -> proxy.fail(error));
        }

        private void toProxy(boolean last, Runnable event) {
            down.send(() -> {
                if (!over) {
                    over = last;
                    event.run();
                }
            });
        }
    }
}
