// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.singleton;

import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.osgi.service.condition.Condition;

/** A cluster singleton. It reports its life cycle to a service of the test. */
@Component(service = {})
@SatisfyingConditionTarget("(osgi.condition.id=kvorum.leader.jobs)")
public final class NightlyJob {
    private final LongConsumer reporter;

    @Activate
    public NightlyJob(
            @Reference LongConsumer reporter,
            @Reference(service = Condition.class, target = "(osgi.condition.id=kvorum.leader.jobs)")
                    Map<String, Object> leadership) {
        this.reporter = reporter;
        reporter.accept((Long) Objects.requireNonNull(leadership.get("kvorum.leader.token")));
    }

    @Deactivate
    void stop() {
        reporter.accept(0);
    }
}
