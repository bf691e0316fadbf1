// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.Envelope;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.server.LocalCluster;
import org.kvorum.server.Stub;
import org.kvorum.server.log.Proposals;
import org.kvorum.server.runtime.LatencyMeter;
import org.kvorum.server.settings.SkippedEntries;

/** Log entries that only a later version can apply. */
final class ApplierTest {
    private final AtomicLong applied = new AtomicLong();
    private final SystemEnvironment environment = new SystemEnvironment();
    private final CompletableFuture<Throwable> failed = new CompletableFuture<>();

    @Test
    void anUnknownKindOfMembershipChangeStopsTheMember() {
        try (var loop = environment.newEventLoop("apply", failed::complete)) {
            var applier = applier(loop, Stub.of(CommandExecutor.class, Map.of()), List.of());
            applier.apply(List.of(new Entry(1, 1, EntryType.CONF_CHANGE_V2, Bytes.EMPTY)));
            assertEndedWith("log index 1", "ConfChangeV2");
        }
    }

    @Test
    void aCommandThatCannotBeAppliedIsReportedAndCanBeSkipped() {
        CommandExecutor faulty = (request, index, wanted) -> {
            if (request.command() instanceof LeaseRevokeRequest revoke && revoke.id() == 7) {
                throw new IllegalArgumentException("seven");
            }
            return new CommandExecutor.Outcome.Refused(ErrorCode.LEASE_NOT_FOUND);
        };
        var entries = List.of(revoke(1, 6), revoke(2, 7), revoke(3, 8));
        try (var loop = environment.newEventLoop("apply", failed::complete)) {
            applier(loop, faulty, List.of()).apply(entries);
            assertEndedWith("log entry at index 2", "seven");
        }
        try (var loop = environment.newEventLoop("apply", Throwable::printStackTrace)) {
            var applier = applier(loop, faulty, List.of("2"));
            applier.apply(entries);
            LocalCluster.await(() -> applied.get() == 3);
        }
    }

    private static Entry revoke(long index, long lease) {
        var command = new LeaseRevokeRequest(lease);
        return new Entry(1, index, EntryType.NORMAL, new Envelope(0, "", 0, command).encode());
    }

    private void assertEndedWith(String... texts) {
        assertThat(failed)
                .succeedsWithin(Duration.ofMinutes(2))
                .asInstanceOf(InstanceOfAssertFactories.THROWABLE)
                .hasMessageContainingAll(texts);
    }

    private Applier applier(EventLoop loop, CommandExecutor chain, List<String> skipped) {
        return new Applier(
                loop,
                Stub.of(Backend.class, Map.of()),
                Stub.of(KvStore.class, Map.of()),
                Stub.of(Membership.class, Map.of()),
                chain,
                SkippedEntries.parse(skipped),
                new Proposals<ApplyResult>(
                        environment.ticker(), loop, Duration.ofSeconds(1), begun -> ErrorCode.TIMEOUT, Metrics.none()),
                Stub.of(Applier.Effects.class, Map.of()),
                applied,
                new LatencyMeter(environment.ticker()),
                environment.memory(),
                FailPoints.NONE,
                () -> null);
    }
}
