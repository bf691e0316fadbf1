// SPDX-License-Identifier: Apache-2.0
package org.kvorum.failpoints;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.FailPoints;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.LoggerFactory;

/**
 * Registers {@link Gofail} as a service, if one of its environment variables is set. The launcher then starts the
 * plugins before the member, which looks for this service only once.
 */
@Component(
        service = {},
        immediate = true)
public final class GofailComponent {
    private @Nullable HttpServer server;

    /** Ends the process if a variable is invalid, so that no test runs without its fail points. */
    @Activate
    public GofailComponent(
            BundleContext context, @Reference(name = "exit", target = "(kvorum.exit=true)") IntConsumer exit) {
        var environment = System.getenv();
        if (!environment.containsKey(Gofail.HTTP) && !environment.containsKey(Gofail.TERMS)) {
            return;
        }
        try {
            var driver = new Gofail();
            driver.setAll(environment.getOrDefault(Gofail.TERMS, ""));
            context.registerService(FailPoints.class, driver, null);
            var address = environment.getOrDefault(Gofail.HTTP, "");
            if (!address.isEmpty()) {
                server = driver.listen(address);
            }
        } catch (IOException | IllegalArgumentException e) {
            LoggerFactory.getLogger(GofailComponent.class)
                    .atError()
                    .setCause(e)
                    .log("failed to set up the fail points");
            exit.accept(1);
        }
    }

    @Deactivate
    void stop() {
        if (server != null) {
            server.stop(0);
        }
    }
}
