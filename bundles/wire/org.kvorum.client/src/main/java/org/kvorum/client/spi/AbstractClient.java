// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import org.kvorum.api.client.Client;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Leases;
import org.kvorum.api.client.Locks;
import org.kvorum.api.client.Watch;
import org.kvorum.client.rpc.Scheduler;

/** A client that is made of its basic services. It adds the locks. */
public abstract class AbstractClient implements Client {
    private final KvClient keyValue;
    private final Watches watches;
    private final AbstractLeases leases;
    private final Locks locks;

    /** Creates a client. The subclass closes the scheduler. */
    protected AbstractClient(KvClient keyValue, Watches watches, AbstractLeases leases, Scheduler scheduler) {
        this.keyValue = keyValue;
        this.watches = watches;
        this.leases = leases;
        this.locks = new QueueLocks(
                leases, new Contenders(new LockQueue(keyValue, watches.source(), scheduler), watches, scheduler));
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

    /** Ends all watches with this reason, and stops renewing all leases. */
    protected final void stop(KvorumException reason) {
        leases.close();
        watches.close(reason);
    }
}
