// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.singleton;

import java.util.Map;
import org.osgi.framework.BundleContext;

/** As {@link Scripted}, but its constructor activates it. */
public final class Constructed {
    private final Scripted scripted = new Scripted();

    public Constructed(BundleContext context, Map<String, Object> properties) {
        scripted.activate(context, properties);
    }

    public void deactivate() {
        scripted.deactivate();
    }
}
