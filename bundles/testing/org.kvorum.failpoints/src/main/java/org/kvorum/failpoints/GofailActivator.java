// SPDX-License-Identifier: Apache-2.0
package org.kvorum.failpoints;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.FailPoints;
import org.osgi.annotation.bundle.Header;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;

/**
 * Registers {@link Gofail} as a service, if one of its environment variables is set. The launcher then starts the
 * plugins before the member, which looks for this service only once.
 */
@Header(name = Constants.BUNDLE_ACTIVATOR, value = "${@class}")
public final class GofailActivator implements BundleActivator {
    private @Nullable HttpServer server;

    /** Creates the activator. */
    public GofailActivator() {}

    @Override
    public void start(BundleContext context) throws IOException {
        var environment = System.getenv();
        if (!environment.containsKey(Gofail.HTTP) && !environment.containsKey(Gofail.TERMS)) {
            return;
        }
        var driver = new Gofail();
        driver.setAll(environment.getOrDefault(Gofail.TERMS, ""));
        context.registerService(FailPoints.class, driver, null);
        var address = environment.getOrDefault(Gofail.HTTP, "");
        if (!address.isEmpty()) {
            server = driver.listen(address);
        }
    }

    @Override
    public void stop(BundleContext context) {
        if (server != null) {
            server.stop(0);
        }
    }
}
