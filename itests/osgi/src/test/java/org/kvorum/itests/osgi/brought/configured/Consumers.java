// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.configured;

import java.util.Map;
import java.util.function.BiConsumer;
import org.osgi.service.component.AnyService;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;

/** Components that report their name and the property {@code value} to the test, which may block or throw. */
public abstract class Consumers {
    private BiConsumer<Object, Object> test = (name, value) -> {};

    @Reference(target = "(test=true)")
    void setTest(BiConsumer<Object, Object> test) {
        this.test = test;
    }

    @Activate
    void report(Map<String, Object> properties) {
        test.accept(properties.get("component.name"), properties.getOrDefault("value", "default"));
    }

    @Deactivate
    void stop(Map<String, Object> properties) {
        test.accept(properties.get("component.name"), "stopped");
    }

    /** Restarts at each change. */
    @Component(
            name = "plain",
            service = {},
            configurationPid = "app.plain",
            configurationPolicy = ConfigurationPolicy.REQUIRE)
    public static final class Plain extends Consumers {}

    /** The test blocks it. */
    @Component(
            name = "slow",
            service = {},
            configurationPid = "app.slow",
            configurationPolicy = ConfigurationPolicy.REQUIRE)
    public static final class Slow extends Consumers {}

    /** Has a factory PID. */
    @Component(
            name = "factory",
            service = {},
            configurationPid = "app.factory",
            configurationPolicy = ConfigurationPolicy.REQUIRE)
    public static final class Factory extends Consumers {}

    /** Its first PID never has a configuration. */
    @Component(
            name = "multi",
            service = {},
            configurationPid = {"app.absent", "app.multi"})
    public static final class Multi extends Consumers {}

    /** Continues at a change. */
    @Component(
            name = "modifiable",
            service = {},
            configurationPid = "app.modifiable",
            configurationPolicy = ConfigurationPolicy.REQUIRE)
    public static final class Modifiable extends Consumers {
        @Modified
        void modified(Map<String, Object> properties) {
            report(properties);
        }
    }

    /** Requires the leadership and the current configuration. */
    @Component(
            name = "singleton",
            service = {},
            configurationPid = "app.singleton",
            property = "osgi.ds.satisfying.condition.target=(osgi.condition.id=kvorum.leader.jobs)",
            reference =
                    @Reference(
                            name = "current",
                            service = AnyService.class,
                            target = "(osgi.condition.id=kvorum.sharedconfig.app)"))
    public static final class Singleton extends Consumers {
        @Modified
        void modified(Map<String, Object> properties) {
            report(properties);
        }
    }
}
