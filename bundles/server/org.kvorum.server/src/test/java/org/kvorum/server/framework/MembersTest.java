// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kvorum.api.member.MemberDefinition;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.server.RealParts;
import org.kvorum.server.start.MemberParts;
import org.kvorum.storage.memory.MemoryEngine;

/** Settings that appear and disappear. */
final class MembersTest {
    @Test
    void ignoresSettingsThatCouldNotBeCreated() {
        var framework = new FakeFramework();
        var source = RealParts.factories();
        var parts = MemberParts.of(source, new MemoryEngine(), List::of, Metrics.none(), () -> null);
        var members = new Members(
                framework.context(),
                parts.environment(),
                parts.backends(),
                parts.wals(),
                parts.stores(),
                parts.lessors(),
                parts.memberships(),
                parts.auths(),
                parts.policies(),
                parts.transports(),
                parts.databases());
        members.begin();

        var settings = framework.add(MemberDefinition.class, null, Map.of());
        framework.modify(settings);
        framework.remove(settings);

        members.end();
        assertThat(framework.count(MemberDefinition.class)).isZero();
    }
}
