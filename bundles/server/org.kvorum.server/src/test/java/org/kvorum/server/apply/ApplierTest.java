// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
import org.kvorum.command.PutRequest;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.server.LocalCluster;
import org.kvorum.server.Stub;
import org.kvorum.server.log.Proposals;
import org.kvorum.server.runtime.LatencyMeter;
import org.kvorum.server.settings.SkippedEntries;

/** Log entries that only a later version can apply, and the thread that applies a put. */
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

    /** The caller is the Raft loop. A late response is logged, and a blocking one waits for the audit log. */
    @ParameterizedTest
    @CsvSource({"0, false, true", "300, false, false", "0, true, false"})
    void theCallerAppliesAPutOnlyIfItsResponseWritesNoFile(long waitedMillis, boolean blocks, boolean byCaller) {
        var now = new AtomicLong();
        var dispatched = new AtomicBoolean();
        var loop = new EventLoop() {
            @Override
            public boolean inLoop() {
                return false;
            }

            @Override
            public void execute(Runnable task) {}

            @Override
            public void dispatch(Runnable task) {
                dispatched.set(true);
            }

            @Override
            public Cancellable schedule(Duration delay, Runnable task) {
                return () -> {};
            }

            @Override
            public void close() {}
        };
        var proposals = proposals(now::get, loop);
        var _ = proposals.register(1);
        now.addAndGet(Duration.ofMillis(waitedMillis).toNanos());
        var put = new PutRequest(Bytes.utf8("key"), Bytes.EMPTY, 0, false, false, false);

        applier(loop, Stub.of(CommandExecutor.class, Map.of()), List.of(), proposals, blocks)
                .apply(List.of(new Entry(1, 1, EntryType.NORMAL, new Envelope(1, "", 0, put).encode())));

        assertThat(dispatched.get()).isEqualTo(byCaller);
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
        return applier(loop, chain, skipped, proposals(environment.ticker(), loop), false);
    }

    private static Proposals<ApplyResult> proposals(Ticker ticker, EventLoop loop) {
        return new Proposals<>(ticker, loop, Duration.ofSeconds(1), begun -> ErrorCode.TIMEOUT, Metrics.none());
    }

    private Applier applier(
            EventLoop loop,
            CommandExecutor chain,
            List<String> skipped,
            Proposals<ApplyResult> proposals,
            boolean blocks) {
        return new Applier(
                loop,
                Stub.of(Backend.class, Map.of()),
                Stub.of(KvStore.class, Map.of()),
                Stub.of(Membership.class, Map.of()),
                chain,
                SkippedEntries.parse(skipped),
                proposals,
                Stub.of(Applier.Effects.class, Map.of()),
                applied,
                new LatencyMeter(environment.ticker()),
                environment.memory(),
                FailPoints.NONE,
                blocks,
                () -> null);
    }
}
