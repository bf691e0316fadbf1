// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Instant;
import org.kvorum.api.env.Environment;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.settings.MemberSettings;

/** The dependencies that all parts of a member's repair use. */
record RepairContext(
        MemberSettings settings, Environment environment, Metrics metrics, Journal journal, RepairStateFile state) {
    /** Returns the monotonic time. */
    long nanos() {
        return environment.ticker().nanos();
    }

    /** Returns the time of the wall clock, which may jump. */
    Instant now() {
        return environment.clock().instant();
    }
}
