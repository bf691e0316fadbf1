// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.recording;

import java.util.function.BiConsumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;

/** A singleton by its satisfying condition, in the same election as {@link Job}. */
@Component(name = "app.report")
@SatisfyingConditionTarget("(osgi.condition.id=kvorum.leader.jobs)")
public final class Report {
    private final BiConsumer<String, String> records;

    @Activate
    public Report(@Reference(target = "(records=app.report)") BiConsumer<String, String> records) {
        this.records = records;
    }

    @Activate
    void start() {
        records.accept("activate", "");
    }

    @Deactivate
    void stop() {
        records.accept("deactivate", "");
    }
}
