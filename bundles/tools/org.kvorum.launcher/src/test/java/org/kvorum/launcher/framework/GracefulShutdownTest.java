// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.felix.framework.Felix;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;

final class GracefulShutdownTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Test
    void theLeadershipIsHandedOverBeforeAnythingStops() throws Exception {
        var framework = start(() -> {});
        List<Integer> states = new CopyOnWriteArrayList<>();
        framework
                .getBundleContext()
                .registerService(
                        Runnable.class,
                        () -> states.add(framework.getState()),
                        FrameworkUtil.asDictionary(Map.of("kvorum.before.exit", "true")));

        assertThat(GracefulShutdown.run(framework, 120_000)).isTrue();
        assertThat(states).containsExactly(Bundle.ACTIVE);
    }

    @Test
    void aStopWithoutProgressIsGivenUp() throws Exception {
        var released = new CompletableFuture<Void>();
        var framework = start(released::join);

        assertThat(GracefulShutdown.run(framework, 100)).isFalse();

        released.complete(null);
        framework.waitForStop(0);
    }

    private Felix start(Runnable stop) throws Exception {
        var activator = new BundleActivator() {
            @Override
            public void start(BundleContext context) {}

            @Override
            public void stop(BundleContext context) {
                stop.run();
            }
        };
        var framework = new Felix(Map.of(
                Constants.FRAMEWORK_STORAGE,
                directory.toString(),
                "felix.service.urlhandlers",
                "false",
                "felix.systembundle.activators",
                List.of(activator)));
        framework.start();
        return framework;
    }
}
