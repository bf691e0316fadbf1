// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.kvorum.admin.diagnosis.Observation;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.RequestException;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;
import org.kvorum.text.Json;

/** The state of all members, for pages that wait for changes. Does nothing while no page waits. */
public final class ClusterView implements AutoCloseable {
    private static final Duration TICK = Duration.ofMillis(250);

    /** The interval between two rounds of queries to the other members. */
    private static final long POLL_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    /** An older round is not used. */
    private static final long USABLE_NANOS = Duration.ofSeconds(4).toNanos();

    /** A page gets a response after this time, also without new data. So a page that has left is forgotten, too. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final KvorumMember member;
    private final EventLoop loop;
    private final Ticker ticker;

    // the following state is used on the loop only
    private final List<Page> waiting = new ArrayList<>();
    private Json newest = new Json();
    private @Nullable Round round;
    private boolean ticking;
    private boolean asking;

    /** A page that waits, with the tag of the state that it knows. */
    private record Page(String seen, CompletableFuture<Json> response) {}

    /**
     * The responses of the members.
     *
     * @param earlierCommit the highest commit index in the round before. Members do not respond at the same instant, so
     *     only an earlier index shows a lag under any load
     */
    record Round(long endNanos, Map<Long, Inspection> responses, OptionalLong earlierCommit) {
        List<MemberStatus> statuses() {
            return responses.values().stream()
                    .flatMap(response -> response.status().stream())
                    .toList();
        }

        OptionalLong commit() {
            return statuses().stream().mapToLong(MemberStatus::committedIndex).max();
        }

        /** Returns how many entries the member has not applied, of those that were committed a second before. */
        OptionalLong behind(MemberStatus status) {
            return earlierCommit.stream()
                    .map(commit -> Math.max(0, commit - status.appliedIndex()))
                    .findFirst();
        }
    }

    public ClusterView(KvorumMember member, EventLoop loop, Ticker ticker) {
        this.member = member;
        this.loop = loop;
        this.ticker = ticker;
    }

    /**
     * Returns the state as soon as it differs from a known one.
     *
     * @param seen the tag of the known state; empty for none
     */
    public CompletionStage<Json> next(String seen) {
        var response = new CompletableFuture<Json>();
        loop.execute(() -> {
            var page = new Page(seen, response);
            waiting.add(page);
            loop.schedule(TIMEOUT, () -> respond(page));
            if (!ticking) {
                ticking = true;
                tick();
            }
        });
        return response;
    }

    private void tick() {
        if (waiting.isEmpty()) {
            ticking = false;
            return;
        }
        var usable = round != null && ticker.nanos() - round.endNanos() < USABLE_NANOS ? round : null;
        if (!asking && (usable == null || ticker.nanos() - usable.endNanos() >= POLL_INTERVAL_NANOS)) {
            ask(usable == null ? OptionalLong.empty() : usable.commit());
        }
        if (usable != null) {
            publish(usable);
        }
        loop.schedule(TICK, this::tick);
    }

    private void ask(OptionalLong earlierCommit) {
        asking = true;
        var _ = member.diagnostics()
                .statuses()
                .whenComplete((statuses, failure) -> loop.execute(() -> {
                    asking = false;
                    var ended = new Round(ticker.nanos(), failure == null ? statuses : Map.of(), earlierCommit);
                    round = ended;
                    publish(ended);
                }));
    }

    private void publish(Round responses) {
        newest = state(responses);
        var tag = Integer.toHexString(newest.toString().hashCode());
        newest.put("tag", tag);
        waiting.stream().filter(page -> !page.seen().equals(tag)).toList().forEach(this::respond);
    }

    private void respond(Page page) {
        if (waiting.remove(page)) {
            page.response().complete(newest);
        }
    }

    private Json state(Round responses) {
        var own = member.status();
        var state = new Json()
                .put("self", id(own.memberId()))
                .put("cluster", id(own.clusterId()))
                .put("leader", own.leader() == 0 ? "" : id(own.leader()))
                .put("term", own.term())
                .put("faults", HealthMonitor.faults(member.diagnostics().health()))
                .put("version", KvorumMember.ETCD_VERSION)
                .put("clusterVersion", own.clusterVersion())
                .put("revision", own.revision())
                .put("compacted", Math.max(0, member.keys().compactRevision()))
                .put("keys", member.keys().count())
                .put("leases", member.leases().lessor().size());
        var members = member.cluster().members().stream()
                .sorted(Comparator.comparing(member -> member.label()))
                .map(info -> member(info, responses));
        var alarms = own.alarms().stream()
                .map(alarm -> new Json().put("member", id(alarm.memberId())).put("alarm", alarm.alarm()));
        return state.put("members", members.toList()).put("alarms", alarms.toList());
    }

    private static Json member(MemberInfo info, Round responses) {
        var shown = new Json()
                .put("id", id(info.id()))
                .put("name", info.name())
                .put("learner", info.learner())
                .put("peerUrls", String.join(" ", info.peerUrls()))
                .put("clientUrls", String.join(" ", info.clientUrls()));
        var response = responses.statuses().stream()
                .filter(status -> status.memberId() == info.id())
                .findFirst();
        shown.put(
                "build",
                Optional.ofNullable(responses.responses().get(info.id()))
                        .map(peer -> Observation.buildOf(peer.build())));
        shown.put("reachable", response.isPresent());
        response.ifPresent(status -> {
            shown.put("behind", responses.behind(status));
            shown.put("size", status.dbSizeBytes());
            shown.put("sizeInUse", status.dbSizeInUseBytes());
            if (status.quotaBytes() > 0) {
                shown.put("quota", status.quotaBytes());
            }
        });
        return shown;
    }

    /** Returns an id as the command line shows it. JSON numbers are too short for it. */
    static String id(long id) {
        return Long.toHexString(id);
    }

    /** Responds to all pages that still wait. */
    @Override
    public void close() {
        loop.execute(() -> {
            waiting.forEach(page -> page.response().completeExceptionally(new RequestException(ErrorCode.STOPPED)));
            waiting.clear();
        });
    }
}
