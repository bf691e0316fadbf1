// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.Leases;
import org.kvorum.api.client.Locks;
import org.kvorum.api.client.Watch;
import org.kvorum.text.GoDuration;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/** Registers a client in an OSGi framework, and checks the configurations of the services that use one. */
public final class ClientServices {
    private ClientServices() {}

    /**
     * Returns the only client of a greedy reference with multiple cardinality.
     *
     * @throws IllegalArgumentException if there are several, because each framework might choose another cluster
     */
    public static <T> T only(List<T> clients) {
        if (clients.size() != 1) {
            throw new IllegalArgumentException(clients.size()
                    + " Client services match; select one in the configuration, with"
                    + " client.target=(kvorum.client=NAME) or client.target=(kvorum.member=NAME)");
        }
        return clients.get(0);
    }

    /**
     * Parses a TTL or a timeout, such as {@code 10s}. A number without a unit means seconds.
     *
     * @throws IllegalArgumentException if it is invalid, or not between a second and a year
     */
    public static Duration duration(String property, String value) {
        var text = value.strip();
        var message = property + "=" + text
                + " is invalid; use a duration such as 10s, of at least 1 second and at most 1 year";
        Duration duration;
        try {
            duration = GoDuration.parse(text.matches("[0-9]+") ? text + "s" : text);
        } catch (IllegalArgumentException e) {
            // Without the cause, because operators are shown only the innermost message.
            duration = Duration.ZERO;
        }
        if (duration.toSeconds() < 1 || duration.toDays() > 365) {
            throw new IllegalArgumentException(message);
        }
        return duration;
    }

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
