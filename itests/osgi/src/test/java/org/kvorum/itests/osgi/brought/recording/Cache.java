// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.recording;

import java.util.Map;
import java.util.function.BiConsumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;

/** Has an optional configuration, and stays active during a change. */
@Component(name = "app.cache")
public final class Cache {
    private final BiConsumer<String, String> records;

    @Activate
    public Cache(
            @Reference(target = "(records=app.cache)") BiConsumer<String, String> records,
            Map<String, Object> properties) {
        this.records = records;
        records.accept("activate", String.valueOf(properties.get("value")));
    }

    @Modified
    void modify(Map<String, Object> properties) {
        records.accept("modify", String.valueOf(properties.get("value")));
    }

    @Deactivate
    void stop() {
        records.accept("deactivate", "");
    }
}
