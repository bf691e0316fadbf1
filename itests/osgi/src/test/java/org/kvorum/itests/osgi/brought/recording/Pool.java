// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.recording;

import java.util.Map;
import java.util.function.BiConsumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Requires its configuration, and restarts for each change. */
@Component(name = "app.pool", configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class Pool {
    private final BiConsumer<String, String> records;

    @Activate
    public Pool(
            @Reference(target = "(records=app.pool)") BiConsumer<String, String> records,
            Map<String, Object> properties) {
        this.records = records;
        records.accept("activate", String.valueOf(properties.get("value")));
    }

    @Deactivate
    void stop() {
        records.accept("deactivate", "");
    }
}
