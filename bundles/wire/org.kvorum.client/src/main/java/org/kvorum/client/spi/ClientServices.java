// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.util.List;
import java.util.Map;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.Leases;
import org.kvorum.api.client.Locks;
import org.kvorum.api.client.Watch;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/** Registers a client in an OSGi framework. */
public final class ClientServices {
    private ClientServices() {}

    /**
     * Registers a view of the client, which its users cannot close, and each of its services. The caller unregisters
     * them, and then closes the client.
     */
    public static List<ServiceRegistration<?>> register(
            BundleContext context, Client client, Map<String, Object> properties) {
        var dictionary = FrameworkUtil.asDictionary(properties);
        return List.of(
                context.registerService(KvClient.class, client.keyValue(), dictionary),
                context.registerService(Watch.class, client.watch(), dictionary),
                context.registerService(Leases.class, client.leases(), dictionary),
                context.registerService(Locks.class, client.locks(), dictionary),
                context.registerService(Client.class, client.namespace(""), dictionary));
    }
}
