// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.Constants;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when one of Kvorum's bundles with components stops, because members then stop or lose a function. It has no
 * references, so it stays active in that case.
 */
@Component(
        service = {},
        immediate = true)
public final class StoppedBundles implements SynchronousBundleListener {
    private static final Logger LOG = LoggerFactory.getLogger(StoppedBundles.class);

    private final BundleContext context;
    private final Bundle framework;

    /** Creates the component. The framework calls {@link #begin} next. */
    @Activate
    public StoppedBundles(BundleContext context) {
        this.context = context;
        this.framework = context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION);
    }

    @Activate
    void begin() {
        context.addBundleListener(this);
    }

    @Deactivate
    void end() {
        context.removeBundleListener(this);
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        var name = String.valueOf(event.getBundle().getSymbolicName());
        if (event.getType() == BundleEvent.STOPPING
                && framework.getState() != Bundle.STOPPING
                && name.startsWith("org.kvorum.")
                && event.getBundle().getHeaders("").get("Service-Component") != null) {
            LOG.atWarn()
                    .addKeyValue("bundle", name)
                    .addKeyValue("command", "start " + name)
                    .log("a bundle is stopping; until it is active again, its functions are unavailable, and members"
                            + " that need it stop");
        }
    }
}
