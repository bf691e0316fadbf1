// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;
import org.kvorum.console.request.MemberNames;

/** The state of all members, for pages that wait for changes. Does nothing while no page waits. */
public final class ClusterView implements AutoCloseable {
    private static final Duration TICK = Duration.ofMillis(250);

    /** The interval between two rounds of queries to the other members. */
    private static final long POLL_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    /** An older round is not used. */
    private static final long USABLE_NANOS = Duration.ofSeconds(4).toNanos();

    private final KvorumMember member;
    private final EventLoop loop;
    private final Ticker ticker;
    /** The pages that wait, by the tag of the state that they know. */
    private final LongPolls<String> waiting;

    // the following state is used on the loop only
    private JsonObject newest = new JsonObject();
    private @Nullable Round round;
    private boolean ticking;
    private boolean asking;

    /**
     * The responses of the members.
     *
     * @param earlierCommit the highest commit index in the round before. Members do not respond at the same instant, so
     *     only an earlier index shows a lag under any load
     */
    record Round(long endNanos, List<MemberStatus> statuses, OptionalLong earlierCommit) {
        OptionalLong commit() {
            return statuses.stream().mapToLong(MemberStatus::committedIndex).max();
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
        this.waiting = new LongPolls<>(loop, seen -> newest);
    }

    /**
     * Returns the state as soon as it differs from a known one.
     *
     * @param seen the tag of the known state; empty for none
     */
    public CompletionStage<JsonElement> next(String seen) {
        var answer = new CompletableFuture<JsonElement>();
        loop.execute(() -> {
            waiting.add(seen, answer);
            if (!ticking) {
                ticking = true;
                tick();
            }
        });
        return answer;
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
        var unused = member.diagnostics()
                .statuses()
                .whenComplete((statuses, failure) -> loop.execute(() -> {
                    asking = false;
                    var ended = new Round(ticker.nanos(), failure == null ? statuses : List.of(), earlierCommit);
                    round = ended;
                    publish(ended);
                }));
    }

    private void publish(Round answers) {
        newest = state(answers);
        var tag = Integer.toHexString(newest.toString().hashCode());
        newest.addProperty("tag", tag);
        waiting.answer(seen -> !seen.equals(tag));
    }

    private JsonObject state(Round answers) {
        var own = member.status();
        var state = new JsonObject();
        state.addProperty("self", id(own.memberId()));
        state.addProperty("cluster", id(own.clusterId()));
        state.addProperty("leader", own.leader() == 0 ? "" : id(own.leader()));
        state.addProperty("term", own.term());
        state.addProperty("version", KvorumMember.ETCD_VERSION);
        state.addProperty("clusterVersion", own.clusterVersion());
        state.addProperty("revision", own.revision());
        state.addProperty("compacted", Math.max(0, member.keys().compactRevision()));
        state.addProperty("keys", member.keys().count());
        state.addProperty("leases", member.leases().lessor().size());
        var members = new JsonArray();
        member.cluster().members().stream()
                .sorted(Comparator.comparing(MemberNames::of))
                .forEach(info -> members.add(member(info, answers)));
        state.add("members", members);
        var alarms = new JsonArray();
        own.alarms().forEach(alarm -> {
            var shown = new JsonObject();
            shown.addProperty("member", id(alarm.memberId()));
            shown.addProperty("alarm", alarm.alarm());
            alarms.add(shown);
        });
        state.add("alarms", alarms);
        return state;
    }

    private static JsonObject member(MemberInfo info, Round answers) {
        var shown = new JsonObject();
        shown.addProperty("id", id(info.id()));
        shown.addProperty("name", info.name());
        shown.addProperty("learner", info.learner());
        shown.addProperty("peerUrls", String.join(" ", info.peerUrls()));
        shown.addProperty("clientUrls", String.join(" ", info.clientUrls()));
        var answer = answers.statuses().stream()
                .filter(status -> status.memberId() == info.id())
                .findFirst();
        shown.addProperty("reachable", answer.isPresent());
        answer.ifPresent(status -> {
            answers.behind(status).ifPresent(entries -> shown.addProperty("behind", entries));
            shown.addProperty("size", status.dbSizeBytes());
            shown.addProperty("sizeInUse", status.dbSizeInUseBytes());
            if (status.quotaBytes() > 0) {
                shown.addProperty("quota", status.quotaBytes());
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
        waiting.close();
    }
}
