// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.PutRequest;
import org.kvorum.env.sim.Simulation;

/** A cluster in virtual time, without random faults or clients. A test says what happens. */
final class ScriptedCluster {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Run run;
    private final Simulation simulation;
    private final SimNetwork network;
    private final SimTarget target;
    private final Invariants invariants;
    private final List<String> arguments = new ArrayList<>();
    private final List<Machine> machines = new ArrayList<>();

    /** Starts the members, and waits until they serve. A quota of 0 is the default. */
    ScriptedCluster(long seed, int quotaBytes, boolean autoRepair, String... flags) {
        this(
                Mixture.faults()
                        .and(Scenario.AUTO_REPAIR, autoRepair)
                        .and(Scenario.QUOTA_BYTES, quotaBytes)
                        .and(Scenario.SNAPSHOT_COUNT, 10_000)
                        .and(Scenario.SEGMENT_BYTES, 128 << 10)
                        .and(Scenario.BATCH_INTERVAL, Duration.ofMillis(100))
                        .of(seed),
                Sabotage.NONE,
                flags);
    }

    ScriptedCluster(Scenario scenario, Sabotage sabotage, String... flags) {
        this(scenario, sabotage, machine -> {}, flags);
    }

    /** Lets {@code prepare} change each machine before its first start. */
    ScriptedCluster(Scenario scenario, Sabotage sabotage, Consumer<Machine> prepare, String... flags) {
        run = new Run(scenario, sabotage, false);
        simulation = run.simulation;
        target = run.target;
        invariants = new Invariants(run.trace, violation -> {
            throw new AssertionError(violation);
        });
        var loop = simulation.newEnvironment("network").newEventLoop("network", cause -> {
            throw new AssertionError(cause);
        });
        network = new SimNetwork(loop, simulation::nanos, scenario, run.trace);
        arguments.addAll(List.of(flags));
        int size = scenario.get(Scenario.MEMBERS);
        arguments.add("--initial-cluster=" + World.initialMembers(size));
        for (int number = 1; number <= size; number++) {
            var machine = new Machine(run, network, number, true, () -> arguments);
            machines.add(machine);
            prepare.accept(machine);
            assertThat(machine.start()).isEmpty();
        }
        await(() -> members().size() == size && members().stream().anyMatch(KvorumMember::isLeader));
    }

    /** Runs {@code member add --learner}, and returns the new machine, which is not started. */
    Machine addLearner() {
        int number = machines.size() + 1;
        assertThat(succeeds(leader().cluster().addMember(List.of(World.peerUrl(number)), true, Caller.process())))
                .isTrue();
        runFor(Duration.ofSeconds(1));
        var machine = new Machine(run, network, number, false, () -> arguments);
        machine.setOwnFlags("--initial-cluster=" + World.initialMembers(number), "--initial-cluster-state=existing");
        machines.add(machine);
        return machine;
    }

    /** Returns a new machine that only restores. */
    Machine spare() {
        return Machine.spare(run, network);
    }

    /** Returns a machine with the files of this one, whose member starts with {@code --force-new-cluster}. */
    Machine forced(Machine machine) {
        return machine.forced(network);
    }

    /** Returns the only machine of another cluster, with the flags of this one. */
    Machine alone(int number) {
        return Machine.alone(run, network, number, arguments.toArray(String[]::new));
    }

    /** Checks the invariants of all members. */
    void check() {
        machines.forEach(invariants::check);
    }

    List<Machine> machines() {
        return machines;
    }

    SimNetwork network() {
        return network;
    }

    SimTarget target() {
        return target;
    }

    /** Adds a flag for later starts; it overrides an earlier one. */
    void setFlag(String flag) {
        arguments.add(flag);
    }

    void kill(Machine machine) {
        machine.kill();
        network.processEnded(machine.name(), false);
    }

    List<KvorumMember> members() {
        machines.stream()
                .filter(Machine::isRunning)
                .forEach(machine -> assertThat(machine.bury()).isEmpty());
        machines.forEach(Machine::hasNewMember);
        assertThat(run.violations())
                .filteredOn(violation -> violation.checker().equals("no harm"))
                .isEmpty();
        return machines.stream().flatMap(machine -> machine.member().stream()).toList();
    }

    KvorumMember leader() {
        await(() -> members().stream().anyMatch(KvorumMember::isLeader));
        return members().stream().filter(KvorumMember::isLeader).findFirst().orElseThrow();
    }

    Machine machineOf(KvorumMember member) {
        return machines.stream()
                .filter(machine -> machine.member().equals(Optional.of(member)))
                .findFirst()
                .orElseThrow();
    }

    void runFor(Duration duration) {
        simulation.runFor(duration);
    }

    void await(BooleanSupplier condition) {
        assertThat(simulation.runUntil(condition, TIMEOUT)).isTrue();
    }

    /** Waits for a request; returns whether it has succeeded. */
    boolean succeeds(CompletableFuture<?> request) {
        await(request::isDone);
        return !request.isCompletedExceptionally();
    }

    static CompletableFuture<ApplyResult> put(KvorumMember member, String key, int valueBytes) {
        var put = new PutRequest(Bytes.utf8(key), Bytes.wrap(new byte[valueBytes]), 0, false, false, false);
        return member.propose(put, Caller.process());
    }

    /** Counts the automatic actions of a kind in the histories of the running members. */
    long actions(String action) {
        return members().stream()
                .flatMap(member -> member.diagnostics().eventLog().events().stream())
                .filter(event -> event.action().equals(action))
                .count();
    }
}
