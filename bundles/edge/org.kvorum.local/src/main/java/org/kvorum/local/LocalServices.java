// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.client.spi.AbstractClient;
import org.kvorum.client.spi.ClientRuntime;
import org.kvorum.client.spi.Watches;

/**
 * The client of a member in the same process. It is trusted: it has all permissions, even if authentication is enabled.
 * It is registered as an OSGi service, and returned by an embedded server. Thread-safe.
 */
public final class LocalServices extends AbstractClient {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /** Creates the client of a member that is ready. Its threads start when they are needed. */
    public LocalServices(KvorumMember member) {
        this(member, Scheduler.system());
    }

    /** Creates the client with a custom scheduler, which it closes when it is closed. */
    public LocalServices(KvorumMember member, Scheduler scheduler) {
        this(member, new ClientRuntime(scheduler), scheduler);
    }

    private LocalServices(KvorumMember member, ClientRuntime runtime, Executor futures) {
        super(
                new SubmittedKeyValue(member, new ApplicationCalls(runtime, futures)),
                new SubmittedKeyValue(member, null),
                new Watches(
                        new HubSource(member, Caller::process),
                        runtime,
                        () -> member.keys().revision() + 1),
                new LocalLeases(member, new ApplicationCalls(runtime, futures)),
                runtime);
        runtime.connection().probeWith(() -> CompletableFuture.completedFuture(member.leader() != 0));
    }

    /**
     * {@inheritDoc} The member continues to run. Waits up to two seconds for the leases that are being revoked: if the
     * member stopped first, a lock that was just closed would stay until its TTL.
     */
    @Override
    public void close() {
        runtime().awaitGivingUp();
        stop(new KvorumException(ErrorCode.STOPPED));
        ((LocalLeases) leases()).awaitRevocations(CLOSE_TIMEOUT);
        runtime().scheduler().close();
    }

    /** Clients whose requests complete on one thread pool, so that a client for each request costs no thread. */
    public static final class Group implements AutoCloseable {
        private final Scheduler futures = Scheduler.system();

        /** Creates a group. Its threads start when they are needed. */
        public Group() {}

        /** Creates a client of a member that is ready. */
        public LocalServices newClient(KvorumMember member) {
            return new LocalServices(member, new ClientRuntime(Scheduler.system()), futures);
        }

        /** Lets the threads end. Does not close the clients. */
        @Override
        public void close() {
            futures.close();
        }
    }
}
