// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.client.rpc.RpcClient;

/** A client on top of an {@link RpcClient}. Closing it leaves the connections and the scheduler open. Thread-safe. */
public final class RemoteClient extends AbstractClient {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final UnaryInvoker calls;

    private RemoteClient(RpcClient rpc, UnaryInvoker calls, ClientRuntime runtime) {
        super(
                new RemoteKeyValue(calls, runtime, false),
                new RemoteKeyValue(calls, runtime, true),
                new Watches(rpc.sharedWatches(runtime.history()), runtime, () -> 0),
                new RemoteLeases(calls, runtime),
                runtime);
        this.calls = calls;
        runtime.connection().probeWith(rpc::isServed);
    }

    /** Returns a client with a request timeout; zero for no limit. */
    public static RemoteClient over(RpcClient rpc, Duration timeout) {
        var runtime = new ClientRuntime(rpc.scheduler());
        return new RemoteClient(rpc, new UnaryInvoker(rpc, runtime.history(), timeout), runtime);
    }

    /** Returns the invoker for other calls that end with this client. */
    public UnaryInvoker calls() {
        return calls;
    }

    /** {@inheritDoc} Waits up to two seconds for running requests. */
    @Override
    public void close() {
        runtime().awaitGivingUp();
        stop(new KvorumException(ErrorCode.CLIENT_CLOSED));
        calls.awaitRunning(CLOSE_TIMEOUT);
        calls.close();
    }

    /** Closes the client, and fails the running requests. */
    public void shutdownNow() {
        stop(new KvorumException(ErrorCode.CLIENT_CLOSED));
        calls.close();
    }
}
