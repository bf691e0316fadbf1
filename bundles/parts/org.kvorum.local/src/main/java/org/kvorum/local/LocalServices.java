// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import org.kvorum.api.client.KeyValue;
import org.kvorum.api.client.Leases;
import org.kvorum.api.client.Locks;
import org.kvorum.api.client.Watch;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.member.Member;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client services of a member in the same process. Applications without OSGi create this object themselves.
 * Thread-safe.
 */
public final class LocalServices implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalServices.class);

    private final LocalKeyValue keyValue;
    private final LocalWatch watch;
    private final LocalLeases leases;
    private final LocalLocks locks;
    private final EventLoop loop;

    /** Creates the services of a member that is ready. */
    public LocalServices(Member member, Environment environment) {
        this.keyValue = new LocalKeyValue(member);
        this.watch = new LocalWatch(member, environment);
        this.loop = environment.newEventLoop("kvorum-client", LocalServices::broken);
        this.leases = new LocalLeases(member, environment, loop);
        this.locks = new LocalLocks(leases, new SharedPlaces(member, keyValue, environment.random(), loop));
    }

    /** Returns the key-value service. */
    public KeyValue keyValue() {
        return keyValue;
    }

    /** Returns the watch service. */
    public Watch watch() {
        return watch;
    }

    /** Returns the lease service. */
    public Leases leases() {
        return leases;
    }

    /** Returns the lock service. */
    public Locks locks() {
        return locks;
    }

    /**
     * Ends all watches and notifies their listeners. Stops the renewal of held leases, which then count as lost. The
     * member continues to run. Do not call this in a callback of a future of these services: it waits for the thread
     * that may run the callback (deadlock).
     */
    @Override
    public void close() {
        watch.close();
        leases.close();
        loop.close();
    }

    private static void broken(Throwable cause) {
        LOG.atError().setCause(cause).log("leases and locks of the client have failed and are no longer renewed");
    }
}
