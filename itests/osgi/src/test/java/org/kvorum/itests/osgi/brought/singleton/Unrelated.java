// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.singleton;

import java.util.Map;
import java.util.function.BiConsumer;
import org.osgi.framework.BundleContext;

/** As {@link Scripted}, but its stack has none of the other classes. */
public final class Unrelated {
    private Runnable deactivation = () -> {};

    @SuppressWarnings("unchecked")
    public void activate(BundleContext context, Map<String, Object> properties) {
        var name = String.valueOf(properties.get("component.name"));
        BiConsumer<String, String> script = context.getService(context.getServiceReference(BiConsumer.class));
        deactivation = () -> script.accept(name, "deactivate");
        script.accept(name, "activate");
    }

    public void bind(Cloneable service) {}

    public void deactivate() {
        deactivation.run();
    }
}
