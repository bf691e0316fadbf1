// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;

/**
 * The state of all members, for pages that wait for changes. While no page waits, this object only notes changes of the
 * leader.
 */
final class ClusterView implements AutoCloseable {
    private static final Duration TICK = Duration.ofMillis(250);
    /** Other members are asked after this many ticks, or when the leader changes. */
    private static final int TICKS_PER_QUESTION = 4;

    private static final Duration LEADER_CHECK = Duration.ofSeconds(1);
    private static final int LEADERS_MAX = 20;

    private final Member member;
    private final EventLoop loop;
    private final InstantSource clock;
    /** The pages that wait, by the tag of the state that they know. */
    private final WaitingPages<String> waiting;

    // the following state is used on the loop only
    private JsonObject newest = new JsonObject();
    private final Deque<Leader> leaders = new ArrayDeque<>();
    private final Map<Long, MemberStatus> statuses = new HashMap<>();
    private boolean ticking;
    private boolean asking;
    private int ticks;

    private record Leader(Instant since, long term, long id) {}

    ClusterView(Member member, EventLoop loop, InstantSource clock) {
        this.member = member;
        this.loop = loop;
        this.clock = clock;
        this.waiting = new WaitingPages<>(loop, seen -> newest);
        loop.execute(this::watchLeader);
    }

    /**
     * Returns the state as soon as it differs from a known one.
     *
     * @param seen the tag of the known state; empty for none
     */
    CompletionStage<JsonElement> next(String seen) {
        var answer = new CompletableFuture<JsonElement>();
        loop.execute(() -> {
            waiting.add(seen, answer);
            if (!ticking) {
                ticking = true;
                ticks = 0;
                tick();
            }
        });
        return answer;
    }

    private void watchLeader() {
        noteLeader();
        loop.schedule(LEADER_CHECK, this::watchLeader);
    }

    /** Returns whether the leader has changed. */
    private boolean noteLeader() {
        long id = member.leader();
        var last = leaders.peekLast();
        if (last != null && last.id() == id) {
            return false;
        }
        leaders.add(new Leader(clock.instant(), member.term(), id));
        if (leaders.size() > LEADERS_MAX) {
            leaders.remove();
        }
        return true;
    }

    private void tick() {
        if (waiting.isEmpty()) {
            ticking = false;
            return;
        }
        if ((noteLeader() || ticks % TICKS_PER_QUESTION == 0) && !asking) {
            asking = true;
            var unused = member.diagnostics()
                    .statuses()
                    .whenComplete((found, failure) -> loop.execute(() -> {
                        asking = false;
                        statuses.clear();
                        if (found != null) {
                            found.forEach(status -> statuses.put(status.memberId(), status));
                        }
                    }));
        }
        ticks++;
        newest = state();
        var tag = Integer.toHexString(newest.toString().hashCode());
        newest.addProperty("tag", tag);
        waiting.answer(seen -> !seen.equals(tag));
        loop.schedule(TICK, this::tick);
    }

    private JsonObject state() {
        var own = member.status();
        statuses.put(own.memberId(), own);
        var state = new JsonObject();
        state.addProperty("self", id(own.memberId()));
        state.addProperty("cluster", id(own.clusterId()));
        state.addProperty("leader", own.leader() == 0 ? "" : id(own.leader()));
        state.addProperty("term", own.term());
        state.addProperty("version", Member.ETCD_VERSION);
        state.addProperty("clusterVersion", own.clusterVersion());
        state.addProperty("revision", own.revision());
        state.addProperty("compacted", member.keys().store().compactRevision());
        state.addProperty("keys", member.keys().store().keys());
        state.addProperty("leases", member.leases().lessor().size());
        long committed = statuses.values().stream()
                .mapToLong(MemberStatus::committedIndex)
                .max()
                .orElse(0);
        var members = new JsonArray();
        member.cluster().members().forEach(info -> members.add(member(info, committed)));
        state.add("members", members);
        var alarms = new JsonArray();
        own.alarms().forEach(alarm -> {
            var shown = new JsonObject();
            shown.addProperty("member", id(alarm.memberId()));
            shown.addProperty("alarm", alarm.alarm());
            alarms.add(shown);
        });
        state.add("alarms", alarms);
        var changes = new JsonArray();
        leaders.descendingIterator().forEachRemaining(leader -> {
            var shown = new JsonObject();
            shown.addProperty("since", leader.since().toEpochMilli());
            shown.addProperty("term", leader.term());
            shown.addProperty("leader", leader.id() == 0 ? "" : id(leader.id()));
            changes.add(shown);
        });
        state.add("leaders", changes);
        return state;
    }

    private JsonObject member(MemberInfo info, long committed) {
        var shown = new JsonObject();
        shown.addProperty("id", id(info.id()));
        shown.addProperty("name", info.name());
        shown.addProperty("learner", info.learner());
        shown.addProperty("peerUrls", String.join(" ", info.peerUrls()));
        shown.addProperty("clientUrls", String.join(" ", info.clientUrls()));
        var status = statuses.get(info.id());
        shown.addProperty("answers", status != null);
        if (status != null) {
            shown.addProperty("behind", Math.max(0, committed - status.appliedIndex()));
            shown.addProperty("size", status.dbSizeBytes());
            shown.addProperty("sizeInUse", status.dbSizeInUseBytes());
            shown.addProperty("quota", status.quotaBytes());
        }
        return shown;
    }

    /** Returns an id as the command line shows it. JSON numbers are too short for it. */
    static String id(long id) {
        return Long.toHexString(id);
    }

    /** Answers all pages that still wait. */
    @Override
    public void close() {
        waiting.close();
    }
}
