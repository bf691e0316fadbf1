// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.AnonymousInProcessSocketAddress;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import org.kvorum.http.call.CallHandler;

/**
 * A channel to the member's services without a socket, for bundles that are gRPC clients. It is created at the first
 * request, because most processes do not use it.
 */
final class LocalChannel implements AutoCloseable {
    private final CallHandler methods;
    private @Nullable Server server;
    private @Nullable ManagedChannel channel;
    private boolean closed;

    LocalChannel(CallHandler methods) {
        this.methods = methods;
    }

    /** Returns the channel. The first call creates it. After {@link #close}, it refuses all calls. */
    synchronized Channel channel() {
        if (channel == null) {
            var address = new AnonymousInProcessSocketAddress();
            if (!closed) {
                server = serve(address);
            }
            channel =
                    InProcessChannelBuilder.forAddress(address).directExecutor().build();
            if (closed) {
                channel.shutdownNow();
            }
        }
        return channel;
    }

    private Server serve(AnonymousInProcessSocketAddress address) {
        try {
            return InProcessServerBuilder.forAddress(address)
                    .directExecutor()
                    .fallbackHandlerRegistry(new LocalCalls(methods))
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (channel != null) {
            channel.shutdownNow();
        }
        if (server != null) {
            server.shutdownNow();
        }
    }
}
