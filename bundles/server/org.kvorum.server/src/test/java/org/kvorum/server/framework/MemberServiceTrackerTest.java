// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.metrics.SeriesRegistry;
import org.kvorum.support.MemberServiceTracker;

/** Registries that appear and disappear. */
final class MemberServiceTrackerTest {
    private static final Map<String, String> OF_THE_MEMBER = Map.of(KvorumMember.NAME, "m");

    private final FakeFramework framework = new FakeFramework();
    private final MetricsRelay relay = new MetricsRelay();
    private final MemberServiceTracker<Metrics> tracker =
            new MemberServiceTracker<>(framework.context(), Metrics.class, "m", relay::setTarget);
    private final CounterSeries counter =
            relay.counter("events", "What happened.").with();
    private final SeriesRegistry first = new SeriesRegistry(new SystemEnvironment());
    private final SeriesRegistry second = new SeriesRegistry(new SystemEnvironment());

    @BeforeEach
    void open() {
        tracker.open();
    }

    @AfterEach
    void close() {
        tracker.close();
    }

    @Test
    void ignoresARegistryThatCouldNotBeCreated() {
        framework.add(Metrics.class, first, OF_THE_MEMBER);

        framework.remove(framework.add(Metrics.class, null, OF_THE_MEMBER));
        counter.increment();

        assertCounts(first, 1);
    }

    @Test
    void usesTheOtherRegistryWhenOneDisappears() {
        framework.add(Metrics.class, first, OF_THE_MEMBER);
        var later = framework.add(Metrics.class, second, OF_THE_MEMBER);
        counter.increment();

        framework.remove(later);
        counter.increment();

        assertCounts(first, 1);
        assertCounts(second, 1);
    }

    @Test
    void aRegistryThatWasNotInUseMayDisappear() {
        var earlier = framework.add(Metrics.class, first, OF_THE_MEMBER);
        framework.add(Metrics.class, second, OF_THE_MEMBER);

        framework.remove(earlier);
        counter.increment();

        assertCounts(second, 1);
    }

    private static void assertCounts(SeriesRegistry registry, int count) {
        assertThat(registry.page(null).body().toStringUtf8().lines()).contains("events " + count);
    }
}
