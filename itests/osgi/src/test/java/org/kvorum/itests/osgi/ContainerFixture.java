// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.junit.After;
import org.junit.Before;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.ClientEndpointReady;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.util.tracker.ServiceTracker;

/** The common parts of tests inside a framework: a member is running, and the process cannot exit. */
public abstract class ContainerFixture {
    final CompletableFuture<Integer> exit = new CompletableFuture<>();
    private ServiceRegistration<IntConsumer> registration;

    @Before
    public final void startMember() throws InterruptedException {
        registration = context()
                .registerService(
                        IntConsumer.class, exit::complete, FrameworkUtil.asDictionary(Map.of("kvorum.exit", "true")));
        assertThat(await(ClientEndpointReady.class)).isNotNull();
    }

    @After
    public final void stopMember() {
        registration.unregister();
        // the test container decides about the end of the process
        assertThat(context().getServiceReference(KvorumMember.class)).isNotNull();
    }

    /** Not a field, because there is no framework when Pax Exam reads the configuration outside. */
    final BundleContext context() {
        return FrameworkUtil.getBundle(getClass()).getBundleContext();
    }

    final JsonClient client() {
        return new JsonClient(context().getProperty("kvorum.config.listen-client-urls"));
    }

    /** Waits for a service. */
    final <T> T await(Class<T> type) throws InterruptedException {
        var tracker = new ServiceTracker<T, T>(context(), type, null);
        tracker.open();
        try {
            return tracker.waitForService(KvorumFramework.TIMEOUT.toMillis());
        } finally {
            tracker.close();
        }
    }
}
