// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.env.Environment;
import org.kvorum.api.extension.SupervisedMember;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.backup.format.EncryptionKeys;
import org.kvorum.command.AlarmRequest;
import org.kvorum.settings.MemberSettings;

/**
 * All that the parts of one member's backup share.
 *
 * @param initialId the ID that the flags of this member would give it as an initial member
 * @param written counts the bytes that go to the target, by their kind
 */
record BackupContext(
        MemberSettings settings,
        long initialId,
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

    /** Proposes an entry that changes nothing: it lists the alarms. */
    CompletableFuture<?> proposeNoOp() {
        return member().propose(new AlarmRequest(0, 0, 0), Caller.process());
    }

    Instant now() {
        return clock.instant();
    }

    long nanos() {
        return environment.ticker().nanos();
    }
}
