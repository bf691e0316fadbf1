// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.EventLog;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.concurrent.EventLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds changes of the cluster to the event log while they happen. It polls its state once a second. After its start,
 * and after a time without a leader, it first catches up: it does not know when those changes were made.
 */
public final class EventRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(EventRecorder.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** A change is an event only if the state before it is at most so old. */
    private static final long GAP_NANOS = Duration.ofSeconds(8).toNanos();

    private final KvorumMember member;
    private final EventLoop loop;
    private final Environment environment;
    private final EventLog log;

    // the following state is used on the loop only
    /** The last state that was current; {@code null} until the member has caught up. */
    private @Nullable ClusterState last;

    private long lastNanos;
    private boolean catchingUp;
    private final PeerReachability peers = new PeerReachability();
    /** The term in which the member has last had a leader; 0 before the first one. */
    private long ledTerm;

    private boolean leaderless;
    private boolean hasLooked;

    /** Whether the log has the events of earlier runs. */
    private volatile boolean loaded;

    private EventRecorder(KvorumMember member, EventLoop loop, Environment environment) {
        this.member = member;
        this.loop = loop;
        this.log = member.diagnostics().eventLog();
        this.environment = environment;
    }

    /** Records events until the loop is closed. */
    public static void start(KvorumMember member, EventLoop loop, Environment environment) {
        loop.schedule(INTERVAL, new EventRecorder(member, loop, environment)::poll);
    }

    private void poll() {
        long time = environment.clock().millis();
        add(peers.poll(
                member.cluster().members(),
                member.diagnostics()::isConnected,
                member.status().leader(),
                time,
                environment.ticker().nanos()));
        var state = state();
        if (state == null) {
            noteLeaderless(time);
        } else {
            note(state, time);
        }
        if (!hasLooked) {
            hasLooked = true;
            sync();
        }
        var backup = member.diagnostics().backup();
        backup.lastSnapshot().ifPresent(made -> noteBackup(made, "A snapshot was saved to the backup."));
        backup.lastVerification().ifPresent(made -> noteBackup(made, "Backup verified: a test restore succeeded."));
        loop.schedule(INTERVAL, this::poll);
    }

    /** Returns {@code null} without a leader. */
    private @Nullable ClusterState state() {
        var status = member.status();
        return status.leader() == 0
                ? null
                : new ClusterState(
                        status.leader(),
                        status.term(),
                        member.keys().compactRevision(),
                        status.alarms(),
                        member.cluster().members());
    }

    private void noteLeaderless(long time) {
        if (!leaderless && ledTerm != 0 && member.election().isDone()) {
            leaderless = true;
            add(List.of(Events.noLeader(time)));
        }
    }

    private void note(ClusterState state, long time) {
        var before = last;
        long nanos = environment.ticker().nanos();
        if (before != null && nanos - lastNanos <= GAP_NANOS) {
            add(state.since(before, time));
            last = state;
            lastNanos = nanos;
        } else {
            catchUp();
        }
        // Another leader may have been elected long ago, while this member was down or partitioned. It records that.
        if (loaded && state.leader() == member.memberId()) {
            var election = state.election(time);
            if (log.events().stream().noneMatch(event -> event.text().equals(election.text()))) {
                add(List.of(election));
            }
        }
        ledTerm = state.term();
        leaderless = false;
    }

    private void catchUp() {
        if (!catchingUp) {
            catchingUp = true;
            var _ = member.linearizableRead()
                    .whenCompleteAsync(
                            (done, failure) -> {
                                catchingUp = false;
                                // After a failure, the next poll tries again.
                                last = failure == null ? state() : null;
                                lastNanos = environment.ticker().nanos();
                            },
                            loop);
        }
    }

    private void noteBackup(Instant made, String text) {
        var event = Events.of(made.toEpochMilli(), Events.BACKUP, text, false);
        if (!log.events().contains(event)) {
            add(List.of(event));
        }
    }

    private void add(List<MemberEvent> added) {
        if (!added.isEmpty()) {
            added.forEach(log::add);
            sync();
        }
    }

    /** The console must respond while the disk does not. */
    private void sync() {
        var _ = member.offload(Executors.callable(log::sync)).whenComplete((done, failure) -> {
            loaded = true;
            if (failure != null) {
                LOG.atDebug().addKeyValue("error", failure).log("the event log was not saved");
            }
        });
    }
}
