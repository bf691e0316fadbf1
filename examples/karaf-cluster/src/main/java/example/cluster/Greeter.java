// SPDX-License-Identifier: Apache-2.0
package example.cluster;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Modified;

/** An ordinary component in every container. Its configuration comes from the key {@code conf/example.greeter}. */
@Component(configurationPid = "example.greeter")
public final class Greeter {
    @interface Config {
        String greeting() default "hello";
    }

    @Activate
    @Modified
    void configure(Config config) {
        Events.add("greeting: " + config.greeting());
    }
}
