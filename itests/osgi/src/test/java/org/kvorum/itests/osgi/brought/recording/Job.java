// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.recording;

import java.util.Map;
import java.util.function.BiConsumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.condition.Condition;

/** A singleton by a reference. It records its fencing token. */
@Component(name = "app.job")
public final class Job {
    private final BiConsumer<String, String> records;
    private final String token;

    @Activate
    public Job(
            @Reference(target = "(records=app.job)") BiConsumer<String, String> records,
            @Reference(service = Condition.class, target = "(osgi.condition.id=kvorum.leader.jobs)")
                    Map<String, Object> leadership) {
        this.records = records;
        this.token = String.valueOf(leadership.get("kvorum.leader.token"));
    }

    @Activate
    void start() {
        records.accept("activate", token);
    }

    @Deactivate
    void stop() {
        records.accept("deactivate", "");
    }
}
