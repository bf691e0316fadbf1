// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.kvorum.api.env.CpuDelays.Cause;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.BackupStatus;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.KvorumBuild;
import org.kvorum.api.member.MaintenanceStatus;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.api.member.MemberFault;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberHealth.Link;
import org.kvorum.api.member.MemberHealth.Quality;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairStatus;
import org.kvorum.api.member.Replacement;
import org.kvorum.api.member.SpaceStatus;
import org.kvorum.api.member.StepProgress;
import org.kvorum.command.AlarmRequest;

/** The facts about a healthy cluster with {@code --auto-repair}, which a test then spoils. Member mN has the id N. */
final class Scene {
    private final Map<Long, Actor> actors = new TreeMap<>();
    private final Map<String, ClusterObservations.Failure> failures = new HashMap<>();
    private final Map<Long, KvHash.Value> hashes = new HashMap<>();
    private final Map<Long, RepairReport> reports = new HashMap<>();
    private final List<MemberInfo> pendingReplacements = new ArrayList<>();
    private final Map<Long, Replacement> replacements = new HashMap<>();
    private final List<AlarmRequest> alarms = new ArrayList<>();

    /** One member. */
    static final class Actor {
        boolean listed = true;
        boolean learner;
        boolean answers = true;
        boolean kvorum = true;
        boolean autoRepair = true;
        boolean metrics = true;
        boolean inspected = true;
        long elections;
        long lagMillis;
        long commitWaitMillis;
        long cluster = 0xc1;
        long leader = 1;
        long committed = 100;
        long applied = 100;
        long lastIndex = 100;
        long lastTerm = 2;
        long term = 2;
        long size = 1_000_000;
        long inUse = 1_000_000;
        String version = "3.7.5";
        String refusal = "";
        Optional<String> clientUrl = Optional.empty();
        Optional<MemberFault> fault = Optional.empty();
        Duration clock = Duration.ZERO;
        Duration sync = Duration.ofMillis(8);
        Duration roundTrip = Duration.ofMillis(1);
        boolean roundTripsCurrent = true;
        Map<Cause, Double> cpu = Map.of();
        Duration certificate = Duration.ofDays(90);
        SpaceStatus space = SpaceStatus.UNKNOWN;
        List<MemberEvent> history = List.of();
        List<String> quarantined = List.of();
        String target = "";
        boolean writing;
        Duration lag = Duration.ZERO;
        Duration snapshotAge = Duration.ofMinutes(10);
        Optional<Duration> verificationAge = Optional.empty();
        List<String> backupProblems = List.of();
        String backupGap = "";
        final Set<Long> unreached = new HashSet<>();
        final Map<Long, Link> faultyLinks = new HashMap<>();
    }

    Scene(int size) {
        for (long id = 1; id <= size; id++) {
            actors.put(id, new Actor());
        }
    }

    Scene with(long id, Consumer<Actor> change) {
        change.accept(actors.computeIfAbsent(id, unused -> new Actor()));
        return this;
    }

    Scene all(Consumer<Actor> change) {
        actors.values().forEach(change);
        return this;
    }

    /** Lets members be silent for the observer only. */
    Scene hidden(long... ids) {
        for (long id : ids) {
            with(id, member -> member.answers = false).failing(url(id));
        }
        return this;
    }

    /** Leaves the observer no way to ask a member. */
    Scene unasked(long id) {
        failures.put(url(id), new ClusterObservations.Failure("it runs etcd", false));
        return with(id, member -> member.answers = false);
    }

    /** Lets all members advertise one client URL, at which the observer reaches the first. */
    Scene advertising(String url) {
        return all(member -> member.clientUrl = Optional.of(url))
                .all(member -> member.answers = false)
                .with(1, member -> member.answers = true);
    }

    Scene down(long... ids) {
        LongStream.of(ids).forEach(id -> all(member -> member.unreached.add(id)));
        return hidden(ids);
    }

    /** Gives the links from one member to some others a fault. */
    Scene links(Quality quality, long id, long... others) {
        for (long other : others) {
            with(id, member -> member.faultyLinks.put(other, new Link(quality, 1)));
            with(other, member -> member.faultyLinks.put(id, new Link(quality, 1)));
            if (quality == Quality.DOWN) {
                with(id, member -> member.unreached.add(other)).with(other, member -> member.unreached.add(id));
            }
        }
        return this;
    }

    Scene leaderless() {
        return all(member -> member.leader = 0);
    }

    Scene failing(String endpoint) {
        failures.put(endpoint, new ClusterObservations.Failure("connection refused", true));
        return this;
    }

    Scene reported(long id, RepairReport.State state) {
        reports.put(id, report(state, 0, List.of()));
        return down(id);
    }

    /** Lets a member vote without a store. */
    Scene votesOnly(long id, RepairReport.State state) {
        reports.put(id, report(state, 2, List.of()));
        return hidden(id);
    }

    /** Lets a member report a step of its repair. With an ID, it has joined, and catches up. */
    Scene step(long id, RepairReport.State state, boolean joined, StepProgress progress) {
        reports.put(id, report(joined ? id : 0, state, 0, List.of(), progress));
        return actors.containsKey(id) ? down(id) : this;
    }

    /** Makes a member the learner that replaces a voter. */
    Scene replacing(long id) {
        replacements.put(id, new Replacement(true, 1, Instant.EPOCH));
        return with(id, member -> member.learner = true);
    }

    private RepairReport report(RepairReport.State state, long term, List<MemberInfo> pending) {
        return report(0, state, term, pending, StepProgress.NONE);
    }

    private RepairReport report(
            long id, RepairReport.State state, long term, List<MemberInfo> pending, StepProgress progress) {
        return new RepairReport(
                id,
                state,
                "its detail",
                term,
                false,
                RepairReport.Data.NONE,
                false,
                false,
                new RepairReport.Cluster(0, 0, pending, replacements, Set.of(), Set.of()),
                MaintenanceStatus.NONE,
                progress,
                Optional.empty());
    }

    Scene vacated(long id) {
        actors.remove(id);
        pendingReplacements.add(new MemberInfo(id, "m" + id, List.of("peer"), List.of(), false));
        return this;
    }

    Scene alarm(long id, int kind) {
        alarms.add(new AlarmRequest(0, id, kind));
        return this;
    }

    Scene hash(long id, int hash, long compactRevision) {
        hashes.put(id, new KvHash.Value(hash, compactRevision, 50, 50));
        return this;
    }

    Diagnosis diagnosis() {
        return Diagnosis.of(facts());
    }

    ClusterObservations facts() {
        var observations = new ArrayList<Observation>();
        var commits = new HashMap<Long, Long>();
        actors.forEach((id, actor) -> {
            if (actor.answers) {
                observations.add(observation(id, actor));
                commits.put(id, actor.committed);
            }
        });
        return new ClusterObservations(observations, failures, commits, hashes);
    }

    private Observation observation(long id, Actor actor) {
        var members = actors.entrySet().stream()
                .filter(each -> each.getValue().listed)
                .map(each -> new MemberInfo(
                        each.getKey(),
                        "m" + each.getKey(),
                        List.of("peer"),
                        List.of(each.getValue().clientUrl.orElse(url(each.getKey()))),
                        each.getValue().learner))
                .toList();
        var connected = actors.keySet().stream()
                .filter(other -> other != id && !actor.unreached.contains(other))
                .collect(Collectors.toSet());
        var measurements = new Measurements(
                Optional.of(actor.sync),
                connected.stream().collect(Collectors.toMap(other -> other, other -> actor.roundTrip)),
                actor.roundTripsCurrent,
                actor.cpu,
                connected,
                Set.of(),
                actor.faultyLinks,
                Map.of("peer", actor.certificate),
                false);
        var known = new HashMap<>(reports);
        known.putIfAbsent(id, report(RepairReport.State.HEALTHY, 2, pendingReplacements));
        var inspection = new Inspection(
                Instant.EPOCH,
                true,
                actor.fault,
                actor.lastIndex,
                actor.lastTerm,
                members,
                new RepairStatus(actor.autoRepair, known, actor.quarantined),
                actor.space,
                new BackupStatus(
                        actor.target,
                        "",
                        actor.writing,
                        actor.lag,
                        Optional.of(Instant.EPOCH.minus(actor.snapshotAge)),
                        actor.verificationAge.map(Instant.EPOCH::minus),
                        actor.backupProblems,
                        actor.backupGap),
                actor.history,
                1,
                Optional.empty(),
                Optional.empty(),
                Optional.of(KvorumBuild.CURRENT),
                actors.entrySet().stream()
                        .filter(each -> each.getValue().kvorum && !actor.unreached.contains(each.getKey()))
                        .map(each -> health(each.getKey(), each.getValue()))
                        .toList());
        return new Observation(
                url(id),
                new MemberStatus(
                        id,
                        actor.cluster,
                        actor.term,
                        actor.leader,
                        actor.learner,
                        actor.committed,
                        actor.applied,
                        actor.applied / 2,
                        "",
                        "",
                        actor.size,
                        actor.inUse,
                        2_000_000_000,
                        alarms,
                        MemberStatus.DEFAULT_PRIORITY),
                actor.version,
                Observation.buildOf(inspection.build().filter(unused -> actor.kvorum)),
                members,
                actor.fault,
                actor.refusal,
                Optional.of(new ClockOffset(actor.clock, actor.clock.plusSeconds(1))),
                Optional.of(measurements).filter(unused -> actor.metrics),
                Optional.of(inspection).filter(unused -> actor.kvorum && actor.inspected));
    }

    private MemberHealth health(long id, Actor actor) {
        var links = new HashMap<>(actor.faultyLinks);
        actors.keySet()
                .forEach(other -> links.putIfAbsent(
                        other, new Link(actor.unreached.contains(other) ? Quality.DOWN : Quality.GOOD, 1)));
        links.remove(id);
        var progress = new MemberHealth.Progress(
                actor.lastIndex, actor.committed, actor.lagMillis, actor.commitWaitMillis, 0, 0, 1000);
        return new MemberHealth(
                id,
                actor.cluster,
                2,
                actor.leader,
                MemberStatus.DEFAULT_PRIORITY,
                false,
                false,
                actor.elections,
                0,
                progress,
                links,
                Optional.empty());
    }

    private static String url(long id) {
        return "http://m" + id;
    }
}
