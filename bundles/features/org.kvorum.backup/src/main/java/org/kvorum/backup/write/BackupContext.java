// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.time.Instant;
import org.kvorum.api.env.Environment;
import org.kvorum.api.extension.SupervisedMember;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.backup.format.EncryptionKeys;
import org.kvorum.settings.MemberSettings;

/**
 * All that the parts of one member's backup share.
 *
 * @param written counts the bytes that go to the target, by their kind
 */
record BackupContext(
        MemberSettings settings,
        BackupOptions options,
        Environment environment,
        SteadyClock clock,
        EncryptionKeys keys,
        Backlog backlog,
        ProblemReporter problems,
        Metrics.Counter written,
        SupervisedMember source) {
    KvorumMember member() {
        return source.member();
    }

    Instant now() {
        return clock.instant();
    }

    long nanos() {
        return environment.ticker().nanos();
    }
}
