// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.recording;

import java.util.function.BiConsumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;

/** Runs while the shared configuration is current. */
@Component(name = "app.gate")
@SatisfyingConditionTarget("(osgi.condition.id=kvorum.sharedconfig.app)")
public final class Gate {
    private final BiConsumer<String, String> records;

    @Activate
    public Gate(@Reference(target = "(records=app.gate)") BiConsumer<String, String> records) {
        this.records = records;
        records.accept("activate", "");
    }

    @Deactivate
    void stop() {
        records.accept("deactivate", "");
    }
}
