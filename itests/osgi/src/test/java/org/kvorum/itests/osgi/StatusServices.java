// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import java.time.Duration;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;

/** Calls the services of {@code org.kvorum.api.client.status}, of which each framework has its own classes. */
final class StatusServices {
    static final String ELECTION = "(objectClass=*.ElectionControl)";

    private StatusServices() {}

    /** Returns the results of all services that match a filter, as one string. */
    static String call(BundleContext context, String filter, String name, Duration... arguments) throws Exception {
        var results = new StringBuilder();
        var types = Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new);
        var found = context.getAllServiceReferences(null, filter);
        for (int i = 0; found != null && i < found.length; i++) {
            var service = context.getService(found[i]);
            if (service != null) {
                var method = service.getClass().getInterfaces()[0].getMethod(name, types);
                results.append(method.invoke(service, (Object[]) arguments));
            }
        }
        return results.toString();
    }

    /** Returns the standing of the only election, and the role of this framework. */
    static String election(BundleContext context) throws Exception {
        return call(context, ELECTION, "standing", KvorumFramework.TIMEOUT) + " " + call(context, ELECTION, "role");
    }
}
