// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.simulator.Interception.wrap;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.transport.PeerHandler;
import org.kvorum.api.transport.Transport;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.Command;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;
import org.kvorum.raft.Message;
import org.kvorum.server.start.MemberParts;

/** Requests at all members while leaders are lost: none is applied twice, and none fails without a reason. */
@Tag("full")
final class ElectionSimTest {
    private static final int SEEDS = Integer.getInteger("kvorum.election.seeds", 6);
    private static final long LEASE = 1;

    enum Condition {
        /** No request fails, and the writes of a member keep their order. */
        ORDERED,
        /** No request fails, although messages are delayed and reordered. */
        REORDERED,
        /** Members catch up from snapshots, which hide the outcome of their writes. */
        SNAPSHOTS,
        /** A member may restart as a program without bound proposals, and the others may not notice. */
        ROLLBACKS
    }

    @ParameterizedTest
    @EnumSource
    void requestsSurviveElections(Condition condition) {
        new Trial(condition, 0).run();
    }

    @ParameterizedTest
    @EnumSource
    void requestsSurviveElectionsWithMoreSeeds(Condition condition) {
        LongStream.rangeClosed(1, SEEDS).forEach(seed -> new Trial(condition, seed).run());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 500, 1500, 3000})
    void aWriteAtAnIsolatedMemberIsProposedOnlyWhileItsClientWaits(int isolatedMillis) {
        for (int bits = 0; bits < 4; bits++) {
            writeWhileIsolated(Duration.ofMillis(isolatedMillis), (bits & 1) != 0, (bits & 2) != 0);
        }
    }

    private static void writeWhileIsolated(Duration before, boolean atLeader, boolean canceled) {
        // Without pre-vote, the returning member can disrupt elections for longer than the request timeout.
        var cluster = new ScriptedCluster(
                Mixture.faults().and(Scenario.PRE_VOTE, true).of(1), Sabotage.NONE);
        var former = cluster.members().stream()
                .filter(member -> member.isLeader() == atLeader)
                .findFirst()
                .orElseThrow();
        var name = cluster.machineOf(former).name();
        cluster.machines().forEach(peer -> cluster.network().cut(name, peer.name()));
        cluster.machines().forEach(peer -> cluster.network().cut(peer.name(), name));
        cluster.runFor(before);
        if (!canceled && !atLeader && former.leader() != 0) {
            // It is sent and lost, and returns only if there is an election.
            return;
        }
        var call = new ClientCall("test/Put", false, "", () -> "");
        var put = former.propose(
                new PutRequest(Bytes.utf8("key"), Bytes.EMPTY, 0, false, false, false),
                Caller.process().in(call));
        cluster.runFor(Duration.ofMillis(100));
        if (canceled) {
            call.cancel();
        }
        cluster.runFor(Duration.ofSeconds(4));
        cluster.network().heal();
        cluster.runFor(Duration.ofSeconds(2));

        assertThat(cluster.succeeds(put)).isEqualTo(!canceled);
        assertThat(cluster.leader().keys().count()).isEqualTo(canceled ? 0 : 1);
    }

    private enum Loss {
        KILL,
        ISOLATION,
        PAUSE,
        TRANSFER,
        FAILED_TRANSFER
    }

    private record Request(Machine machine, int incarnation, String what, CompletableFuture<?> response) {}

    private static final class Trial {
        private final Condition condition;
        private final SplittableRandom random;
        private final ScriptedCluster cluster;
        private final List<Request> requests = new ArrayList<>();
        private final List<String> story = new ArrayList<>();

        /** The machines with a fault, and the term in which it began. */
        private final Map<Machine, Long> faulty = new HashMap<>();

        Trial(Condition condition, long seed) {
            this.condition = condition;
            this.random = new SplittableRandom(seed);
            story.add(condition + " seed " + seed);
            var mixture = Mixture.faults()
                    .and(Scenario.MEMBERS, seed % 3 == 2 ? 5 : 3)
                    .and(Scenario.AUTO_REPAIR, false)
                    .and(Scenario.PRE_VOTE, true)
                    .and(Scenario.BACKUP, Scenario.Backup.NONE)
                    .and(Scenario.SEGMENT_BYTES, 128 << 10)
                    .and(Scenario.BATCH_INTERVAL, Duration.ofSeconds(1))
                    .and(Scenario.CATCH_UP_ENTRIES, 30)
                    .and(Scenario.SNAPSHOT_COUNT, condition == Condition.SNAPSHOTS ? 40 : 100_000);
            cluster = new ScriptedCluster(
                    mixture.of(seed), condition == Condition.ROLLBACKS ? new Rollbacks(random.split()) : Sabotage.NONE);
        }

        void run() {
            assertThat(cluster.succeeds(cluster.leader().propose(new LeaseGrantRequest(600, LEASE), Caller.process())))
                    .isTrue();
            var losses = new ArrayList<>(List.of(Loss.values()));
            while (!losses.isEmpty()) {
                if (condition != Condition.ORDERED) {
                    cluster.network().reorder(true);
                    cluster.network().delayMore(Duration.ofMillis(random.nextInt(30)));
                }
                var loss = losses.remove(random.nextInt(losses.size()));
                loseLeader(loss);
                if (faulty.size() < cluster.machines().size() / 2) {
                    // After a transfer it may be a follower. Isolating that loses messages without an election.
                    loseLeader(loss == Loss.TRANSFER || random.nextBoolean() ? Loss.KILL : Loss.ISOLATION);
                }
                recover();
                checkResponses();
            }
        }

        private void loseLeader(Loss how) {
            loadUntil(() -> !leaders().isEmpty());
            var leader = leaders().get(0);
            var machine = cluster.machineOf(leader);
            var others = cluster.members().stream()
                    .filter(member -> !member.equals(leader))
                    .toList();
            var other = others.get(random.nextInt(others.size()));
            story.add(how + " at " + machine.name());
            if (condition == Condition.SNAPSHOTS) {
                // Its writes commit, but it does not see them.
                cluster.network().cut(machine.name(), cluster.machineOf(other).name());
                load(40, 5);
            }
            load(random.nextInt(20), 1);
            switch (how) {
                case KILL -> {
                    faulty.put(machine, leader.term());
                    cluster.kill(machine);
                }
                case ISOLATION -> {
                    faulty.put(machine, leader.term());
                    for (var peer : cluster.machines()) {
                        cluster.network().cut(machine.name(), peer.name());
                        cluster.network().cut(peer.name(), machine.name());
                    }
                }
                case PAUSE -> {
                    faulty.put(machine, leader.term());
                    machine.pause(Duration.ofSeconds(3));
                }
                case TRANSFER, FAILED_TRANSFER -> {
                    if (how == Loss.FAILED_TRANSFER) {
                        faulty.put(cluster.machineOf(other), leader.term());
                        cluster.machineOf(other).pause(Duration.ofMillis(1500));
                    }
                    var unused = leader.maintenance().moveLeader(other.memberId(), Caller.process());
                }
            }
            load(10, 1);
            loadUntil(() -> !leaders().isEmpty());
            load(random.nextInt(10), 1);
        }

        private List<KvorumMember> leaders() {
            return cluster.members().stream()
                    .filter(member ->
                            member.isLeader() && faulty.getOrDefault(cluster.machineOf(member), 0L) < member.term())
                    .toList();
        }

        private void loadUntil(BooleanSupplier done) {
            for (int millis = 0; !done.getAsBoolean(); millis++) {
                assertThat(millis).as("%s", story).isLessThan(30_000);
                load(millis % 100 == 0 ? 1 : 0, 0);
                cluster.runFor(Duration.ofMillis(1));
            }
        }

        private void load(int steps, int stepMillis) {
            for (int step = 0; step < steps; step++) {
                cluster.members().forEach(this::request);
                cluster.runFor(Duration.ofMillis(stepMillis));
                cluster.check();
            }
        }

        private void request(KvorumMember member) {
            var put = new PutRequest(Bytes.utf8("key"), Bytes.EMPTY, 0, false, false, false);
            switch (random.nextInt(8)) {
                case 0 -> add(member, "read", member.linearizableRead());
                case 1 -> add(member, "renewal", member.leases().renewLease(LEASE, Caller.process()));
                case 2 -> write(member, new LeaseGrantRequest(600, 0));
                case 3 -> write(member, new AuthCommand.RoleAdd("role" + random.nextLong()));
                case 4 -> write(member, new TxnRequest(List.of(), List.of(new RequestOp.Put(put)), List.of()));
                default -> write(member, put);
            }
        }

        private void write(KvorumMember member, Command command) {
            add(member, command.getClass().getSimpleName(), member.propose(command, Caller.process()));
        }

        private void add(KvorumMember member, String what, CompletableFuture<?> response) {
            var machine = cluster.machineOf(member);
            requests.add(new Request(machine, machine.incarnation(), what, response));
        }

        private void recover() {
            cluster.network().heal();
            faulty.clear();
            cluster.machines().stream()
                    .filter(machine -> !machine.isRunning())
                    .forEach(machine -> assertThat(machine.start()).isEmpty());
            requests.removeIf(request -> !request.machine().runs(request.incarnation()));
            cluster.await(() -> {
                cluster.check();
                return requests.stream().allMatch(request -> request.response().isDone());
            });
            cluster.runFor(Duration.ofSeconds(3));
            cluster.check();
        }

        private void checkResponses() {
            if (condition == Condition.ORDERED || condition == Condition.REORDERED) {
                var failures = requests.stream()
                        .filter(request -> request.response().isCompletedExceptionally())
                        .map(request ->
                                request.what() + " at " + request.machine().name() + ": "
                                        + request.response()
                                                .handle((result, failure) -> failure)
                                                .join());
                assertThat(failures.distinct()).as("%s", story).isEmpty();
            }
            if (condition == Condition.ORDERED) {
                for (var machine : cluster.machines()) {
                    var revisions = requests.stream()
                            .filter(request -> request.machine().equals(machine))
                            .map(request -> request.response().join())
                            .filter(ApplyResult.Kv.class::isInstance)
                            .map(result -> ((ApplyResult.Kv) result).revision());
                    assertThat(revisions).as("%s", story).isSorted();
                }
            }
            requests.clear();
        }
    }

    /** Such a program ignores bound proposals, and sends and forwards ordinary ones. */
    private record Rollbacks(SplittableRandom random) implements Sabotage {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            boolean old = random.nextInt(3) == 0;
            return parts.with(Mutant.transports(
                    parts,
                    handler -> wrap(
                            PeerHandler.class,
                            handler,
                            (method, arguments, call) -> old
                                            && method.equals("process")
                                            && arguments[0] instanceof Message.Propose proposal
                                            && proposal.term() != 0
                                    ? true
                                    : call.with(arguments)),
                    (transport, handler) -> wrap(
                            Transport.class,
                            transport,
                            (method, arguments, call) -> method.equals("acceptsBoundProposals")
                                    ? Boolean.valueOf(!old && random.nextInt(3) != 0)
                                    : call.with(arguments))));
        }
    }
}
