// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.KeyValue;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.env.sim.Simulation;

/** Simulates a power failure after every single disk change during an engine switch with concurrent writes. */
@Tag("full")
final class EngineSwitchSimTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int KEYS_BEFORE = 30;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nothingIsLostWheneverThePowerFails(boolean fromDurable) {
        int changes = 0;
        var ended = new TreeSet<String>();
        while (true) {
            var run = new Attempt(changes, fromDurable);
            boolean failed = run.switchWithoutPower(changes);
            ended.add(run.checkAfterRestart());
            if (!failed) {
                break;
            }
            changes++;
        }
        // power failures before and after the switch point were tested
        assertThat(ended).containsExactly("bbolt", "memory");
        assertThat(changes).isGreaterThan(40);
    }

    private static final class Attempt {
        private final Simulation simulation;
        private final Machine machine;
        private final String other;
        private final Set<String> acknowledged = new TreeSet<>();
        private final List<String> sent = new ArrayList<>();
        private int lastKey;

        Attempt(long seed, boolean fromDurable) {
            var scenario = Mixture.faults(Fault.ENGINE_SWITCH)
                    .and(Scenario.MEMBERS, 1)
                    .and(Scenario.DURABLE_ENGINE, fromDurable)
                    .and(Scenario.SNAPSHOT_COUNT, seed % 3 == 0 ? 15 : 10_000)
                    .and(Scenario.CATCH_UP_ENTRIES, 1)
                    .and(Scenario.SEGMENT_BYTES, 8 << 10)
                    .and(Scenario.BATCH_INTERVAL, Duration.ofMillis(5))
                    .of(seed);
            var run = new Run(scenario, Sabotage.NONE, false);
            simulation = run.simulation;
            var loop = simulation.newEnvironment("network").newEventLoop("network", cause -> {
                throw new AssertionError(cause);
            });
            var network = new SimNetwork(loop, simulation::nanos, scenario, run.trace);
            machine = new Machine(run, network, 1, true, () -> List.of("--initial-cluster=m1=" + World.peerUrl(1)));
            other = fromDurable ? "memory" : "bbolt";
            start();
            for (int i = 0; i < KEYS_BEFORE; i++) {
                put(machine.member().orElseThrow());
            }
            await(() -> acknowledged.size() == KEYS_BEFORE);
        }

        /** Returns whether the power failed. */
        boolean switchWithoutPower(int changes) {
            var member = machine.member().orElseThrow();
            var disk = machine.environment().disk();
            disk.cutPowerAfter(changes);
            var switching = member.maintenance().switchEngine(other, Caller.process());
            while (!disk.isPowerOff() && !switching.isDone()) {
                put(member);
                simulation.runUntil(() -> disk.isPowerOff() || switching.isDone(), Duration.ofMillis(1));
            }
            boolean failed = disk.isPowerOff();
            if (!failed) {
                assertThat(switching).isCompleted();
                assertThat(member.maintenance().storage().engine()).isEqualTo(other);
            }
            return failed;
        }

        /** Returns the engine that the next start uses. */
        String checkAfterRestart() {
            machine.crash();
            start();
            check();
            var engine = engine();
            assertThat(stores()).isEqualTo(engine.equals("memory") ? Set.of() : Set.of("db"));
            // switch there and back, then check again after a restart
            for (int i = 0; i < 2; i++) {
                var switched = machine.member()
                        .orElseThrow()
                        .maintenance()
                        .switchEngine(engine().equals("memory") ? "bbolt" : "memory", Caller.process());
                put(machine.member().orElseThrow());
                await(switched::isDone);
                assertThat(switched).isCompleted();
            }
            assertThat(engine()).isEqualTo(engine);
            await(() -> acknowledged.containsAll(Set.of("key" + lastKey)));
            check();
            machine.crash();
            start();
            check();
            return engine;
        }

        /** Returns the names of the stores on the disk: that of etcd, and those that were not moved to its place. */
        private Set<String> stores() {
            try {
                var disk = machine.environment().disk();
                var member = Path.of("/data/member");
                return Stream.concat(
                                disk.list(member.resolve("kvorum")).stream(),
                                disk.list(member.resolve("snap")).stream())
                        .filter(name -> name.equals("db") || name.startsWith("bbolt"))
                        .collect(Collectors.toSet());
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        private String engine() {
            return machine.member().orElseThrow().maintenance().storage().engine();
        }

        private void start() {
            assertThat(machine.start()).isEmpty();
            await(machine::hasNewMember);
            await(() -> machine.member().isPresent());
        }

        private void put(KvorumMember member) {
            var key = "key" + ++lastKey;
            sent.add(key);
            var put = new PutRequest(Bytes.utf8(key), Bytes.utf8("v"), 0, false, false, false);
            var unused = Translation.propose(member, put).whenComplete((done, error) -> {
                if (error == null) {
                    acknowledged.add(key);
                }
            });
        }

        private void check() {
            var all = KeyRange.prefix(Bytes.EMPTY);
            var rows = (RangeResult.Rows)
                    Machine.storeOf(machine.member().orElseThrow()).range(RangeRequest.of(all.key(), all.rangeEnd()));
            var found = new TreeSet<String>();
            rows.kvs().forEach(kv -> found.add(KeyValue.decode(kv).key().toStringUtf8()));
            assertThat(found).containsAll(acknowledged);
            assertThat(sent).containsAll(found);
            assertThat(rows.revision()).isEqualTo(found.size() + 1);
        }

        private void await(java.util.function.BooleanSupplier condition) {
            assertThat(simulation.runUntil(condition, TIMEOUT)).isTrue();
        }
    }
}
