// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.singleton;

import java.util.Map;
import java.util.function.BiConsumer;
import org.osgi.framework.BundleContext;

/** A component whose description is written by a test. It calls a service of the test, which may throw or block. */
public final class Scripted implements Cloneable {
    private BiConsumer<String, String> script = (name, event) -> {};
    private String name = "";

    @SuppressWarnings("unchecked")
    public void activate(BundleContext context, Map<String, Object> properties) {
        var pid = properties.getOrDefault("service.pid", properties.get("component.name"));
        name = String.valueOf(properties.getOrDefault("instance", pid));
        script = context.getService(context.getServiceReference(BiConsumer.class));
        script.accept(name, "activate");
    }

    public void deactivate() {
        script.accept(name, "deactivate");
    }
}
