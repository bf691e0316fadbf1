// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.util.function.Consumer;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.ConnectionState;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Leases;
import org.kvorum.api.client.Locks;
import org.kvorum.api.client.Watch;
import org.kvorum.bytes.Bytes;

/** A client that is made of its basic services. It adds locks and namespaces. */
public abstract class AbstractClient implements Client, ClientRuntime.Source {
    private final KvClient keyValue;
    private final Watches watches;
    private final AbstractLeases leases;
    private final Contenders contenders;
    private final Locks locks;
    private final ClientRuntime runtime;

    /**
     * Creates a client. The subclass closes the scheduler of the runtime.
     *
     * @param internal makes the requests for locks. The application must not be able to delay its futures
     */
    protected AbstractClient(
            KvClient keyValue, KvClient internal, Watches watches, AbstractLeases leases, ClientRuntime runtime) {
        this.keyValue = keyValue;
        this.watches = watches;
        this.leases = leases;
        this.runtime = runtime;
        this.contenders = new Contenders(
                new LockQueue(internal, watches.source(), runtime.scheduler().internal()), leases, watches, runtime);
        this.locks = locks(Bytes.EMPTY);
        runtime.history().onChange(reason -> {
            leases.abandonAll(reason);
            watches.historyChanged(reason);
        });
    }

    @Override
    public final KvClient keyValue() {
        return keyValue;
    }

    @Override
    public final Watch watch() {
        return watches;
    }

    @Override
    public final Leases leases() {
        return leases;
    }

    @Override
    public final Locks locks() {
        return locks;
    }

    final Locks locks(Bytes namespace) {
        return new QueueLocks(leases, contenders, namespace, QueueRule.EXCLUSIVE);
    }

    @Override
    public final Client namespace(String prefix) {
        return new NamespacedClient(this, Bytes.utf8(prefix));
    }

    @Override
    public final ClientRuntime runtime() {
        return runtime;
    }

    @Override
    public final ConnectionState connectionState() {
        return runtime.connection().state();
    }

    @Override
    public final Subscription onConnectionState(Consumer<ConnectionState> listener) {
        return runtime.connection().listen(listener);
    }

    /** Ends all watches with this reason, and stops renewing all leases. */
    protected final void stop(KvorumException reason) {
        runtime.close(reason);
        leases.abandonAll(new KvorumException(ErrorCode.CLIENT_CLOSED).beforeSending());
        watches.endAll(reason);
    }
}
