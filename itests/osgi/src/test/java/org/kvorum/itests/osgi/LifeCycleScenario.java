// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.kvorum.itests.osgi.ComponentRecords.Fault;
import org.kvorum.itests.support.Relay;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/**
 * One seed of {@link LifeCycleSearchTest}: rounds of random actions in three frameworks, each followed by a check. The
 * actions depend only on the seed; the order of the threads does not. Not thread-safe.
 */
final class LifeCycleScenario {
    static final String CLIENT = "org.kvorum.client", LEADER = "org.kvorum.leader", SHARED = "org.kvorum.sharedconfig";

    /** The application bundles. That of a singleton has its name. */
    static final String JOB = "app.job", REPORT = "app.report", CONFIGURED = "configured";

    private static final List<String> BUNDLES = List.of(CLIENT, LEADER, SHARED, JOB, REPORT, CONFIGURED);
    private static final List<String> SINGLETONS = ComponentRecords.SINGLETONS;
    private static final List<String> PIDS = List.of("app.pool", "app.cache");
    private static final String GATE = "app.gate";
    private static final int ROUNDS = 5;
    static final Duration TIMEOUT =
            Duration.ofSeconds(Long.getLong("kvorum.timeout", KvorumFramework.TIMEOUT.toSeconds()));

    /** The promise must hold in so many polls in a row, so that a passing state does not count. */
    private static final int STABLE_POLLS = 4;

    /** What the seeds of one member share. The jars are those of the bundles that the actions change. */
    record Fixture(
            Path directory,
            String url,
            boolean leasesExpire,
            EtcdClient keys,
            LightFramework.Libraries libraries,
            Map<String, Path> jars) {}

    private final Fixture fixture;
    private final ComponentRecords records;
    private final SplittableRandom random;
    private final String namespace;
    private final boolean equinox;
    private final List<Node> nodes = new ArrayList<>();

    /** The values of the keys below the prefix of the subscription. */
    private final Map<String, String> values = new HashMap<>();

    private int counter;

    LifeCycleScenario(Fixture fixture, ComponentRecords records, long seed) {
        this.fixture = fixture;
        this.records = records;
        this.random = new SplittableRandom(seed);
        this.namespace = seed + "/";
        this.equinox = seed % 2 == 0;
    }

    void run() throws Exception {
        AutoCloseable frameworks = this::stop;
        try (frameworks) {
            for (var name : List.of("a", "b", "c")) {
                var node = new Node(name);
                nodes.add(node);
                node.create();
            }
            for (int round = 0; round < ROUNDS; round++) {
                for (int i = random.nextInt(2, 9); i > 0; i--) {
                    act(pick(nodes));
                    Thread.sleep(pick(List.of(0, 0, 10, 100)));
                }
                await(false);
            }
            for (var node : nodes) {
                node.repair();
            }
            for (var pid : PIDS) {
                put(pid);
            }
            await(true);
        }
        assertThat(records.violations()).isEmpty();
    }

    private void stop() throws Exception {
        records.note("stop all");
        nodes.forEach(node -> node.components.values().forEach(each -> each.fault = Fault.NONE));
        for (var node : nodes) {
            try (node.relay) {
                node.framework.stop();
            }
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void act(Node node) throws Exception {
        switch (random.nextInt(fixture.leasesExpire() ? 22 : 19)) {
            case 0, 1, 2, 3 -> changeKeys();
            case 4, 5, 6, 7 -> node.inject(pick(SINGLETONS), pick(List.of(Fault.values())));
            case 8, 9 ->
                node.inject(
                        pick(PIDS), pick(List.of(Fault.NONE, Fault.SLOW, Fault.SLOW, Fault.THROW, Fault.NO_REFERENCE)));
            case 10, 11, 12 -> node.changeBundle(pick(BUNDLES));
            case 13 -> node.transfer();
            case 14 -> node.changeFile(pick(PIDS));
            case 15 -> node.edit(pick(PIDS));
            case 16 -> node.repair();
            case 17 -> node.restart();
            case 18 -> node.configure();
            default -> node.connect(!node.connected);
        }
    }

    private void changeKeys() throws Exception {
        for (int i = random.nextInt(1, 10); i > 0; i--) {
            var key = (random.nextInt(10) == 0 ? "node/" + pick(nodes).name + "/" : "") + pick(PIDS);
            if (values.containsKey(key) && random.nextInt(3) == 0) {
                records.note("delete " + key);
                values.remove(key);
                fixture.keys()
                        .jetcd()
                        .getKVClient()
                        .delete(EtcdClient.bytes(namespace + "conf/" + key))
                        .get();
            } else {
                put(key);
            }
            Thread.sleep(pick(List.of(0, 30, 80)));
        }
    }

    private void put(String key) throws Exception {
        var value = "shared" + ++counter;
        records.note("put " + key + " " + value);
        values.put(key, value);
        fixture.keys().put(namespace + "conf/" + key, "{\"value\": \"" + value + "\"}");
    }

    private void await(boolean repaired) throws Exception {
        records.note("check");
        long end = System.nanoTime() + TIMEOUT.toNanos();
        int stable = 0;
        while (stable < STABLE_POLLS) {
            Thread.sleep(100);
            var broken = new ArrayList<>(records.violations());
            boolean permanent = !broken.isEmpty();
            checkElection(broken);
            for (var node : nodes) {
                node.check(repaired, broken);
            }
            stable = broken.isEmpty() ? stable + 1 : 0;
            if (permanent || (stable == 0 && System.nanoTime() - end > 0)) {
                for (var node : nodes) {
                    records.note("problems of " + node.name + ": " + node.framework.problems("*"));
                }
                throw new AssertionError(String.join("; ", broken));
            }
        }
    }

    /**
     * If a framework can run the singletons that it has, exactly one runs its own. Otherwise each candidate reports a
     * problem. A framework in which one hangs must report that, and may keep the lock or its singletons.
     */
    private void checkElection(List<String> broken) throws Exception {
        var hanging = nodes.stream().filter(Node::hangs).toList();
        var running = nodes.stream()
                .filter(node -> !hanging.contains(node) && !node.running().isEmpty())
                .toList();
        var able = nodes.stream().filter(Node::canLead).toList();
        boolean settled = running.size() == 1
                && able.containsAll(running)
                && running.get(0).running().equals(running.get(0).singletons());
        boolean excused = able.isEmpty() || hanging.stream().anyMatch(node -> node.connected);
        if (!settled && !(running.isEmpty() && excused)) {
            broken.add("singletons run in " + running + ", and all could in " + able);
        }
        for (var node : nodes) {
            var problems = node.framework.problems("election/jobs");
            if (hanging.contains(node) && !problems.matches(".*has not (returned|finished).*")) {
                broken.add(node + " does not report its hang");
            } else if (able.isEmpty() && hanging.isEmpty() && node.has(LEADER, LEADER) && problems.isEmpty()) {
                broken.add(node + " does not report why it cannot lead");
            }
        }
    }

    /** A framework, and what the actions have done to it. */
    private final class Node {
        private final String name;
        private final LightFramework framework;
        private final Relay relay;
        private final Map<String, ComponentRecords.Recorder> components = new TreeMap<>();
        private final Map<String, ServiceRegistration<?>> references = new HashMap<>();
        private final Set<String> started = new HashSet<>();

        /** The PIDs that have a local file. */
        private final Set<String> files = new HashSet<>();

        private boolean connected = true;

        Node(String name) throws IOException {
            this.name = name;
            framework = new LightFramework(fixture.directory().resolve(namespace + name), fixture.libraries(), equinox);
            relay = new Relay(fixture.url());
            Stream.of(SINGLETONS, PIDS, List.of(GATE))
                    .flatMap(List::stream)
                    .forEach(each -> components.put(each, records.recorder(name, each)));
        }

        void create() throws Exception {
            framework.write(CLIENT + "-cluster", "endpoints=" + relay.url(), "namespace=" + namespace);
            configure();
            framework.start();
            updateReferences();
            inject(pick(SINGLETONS), pick(List.of(Fault.NONE, Fault.NONE, Fault.SLOW, Fault.THROW)));
            inject(pick(PIDS), pick(List.of(Fault.NONE, Fault.SLOW)));
            startBundles();
        }

        ComponentRecords.Recorder component(String component) {
            return Objects.requireNonNull(components.get(component));
        }

        boolean has(String service, String application) {
            return connected && started.containsAll(List.of(CLIENT, service, application));
        }

        List<String> singletons() {
            return SINGLETONS.stream().filter(started::contains).toList();
        }

        List<String> running() {
            return SINGLETONS.stream()
                    .filter(each -> component(each).value != null)
                    .toList();
        }

        boolean hangs() {
            return SINGLETONS.stream().anyMatch(each -> component(each).hanging);
        }

        boolean canLead() {
            return !singletons().isEmpty() && singletons().stream().allMatch(this::canRun);
        }

        private boolean canRun(String component) {
            var state = component(component);
            return has(LEADER, component)
                    && (state.value != null
                            || !Set.of(Fault.THROW, Fault.HANG, Fault.NO_REFERENCE)
                                    .contains(state.fault));
        }

        /** Records an action that may activate components on its own thread, or wait for them. So it ends all hangs. */
        private void begin(String action) {
            records.note(name + ": " + action);
            for (var each : components.values()) {
                if (each.fault.hangs()) {
                    records.note(each + " no longer hangs");
                    each.fault = Fault.NONE;
                }
            }
        }

        void inject(String component, Fault fault) {
            if (fault == Fault.NO_REFERENCE || component(component).fault == Fault.NO_REFERENCE) {
                begin("change the reference of " + component);
                component(component).fault = fault.hangs() ? Fault.NONE : fault;
                updateReferences();
            }
            records.note(name + ": the fault of " + component + " is " + fault);
            component(component).fault = fault;
        }

        private void updateReferences() {
            components.forEach((component, recorder) -> {
                if (recorder.fault == Fault.NO_REFERENCE) {
                    Optional.ofNullable(references.remove(component)).ifPresent(ServiceRegistration::unregister);
                } else if (!references.containsKey(component)) {
                    var properties = FrameworkUtil.asDictionary(Map.of("records", component));
                    references.put(
                            component, framework.context().registerService(BiConsumer.class, recorder, properties));
                }
            });
        }

        private Bundle install(String bundle) throws BundleException {
            return framework.install(Objects.requireNonNull(fixture.jars().get(bundle)));
        }

        private void startBundles() throws BundleException {
            while (!started.containsAll(BUNDLES)) {
                start(pick(
                        BUNDLES.stream().filter(each -> !started.contains(each)).toList()));
            }
        }

        private void start(String bundle) throws BundleException {
            begin("start " + bundle);
            install(bundle).start();
            started.add(bundle);
        }

        void changeBundle(String which) throws Exception {
            if (!started.contains(which)) {
                start(which);
                return;
            }
            // The cluster services do not resolve without the client.
            var action = pick(List.of("stop", "update", "refresh", which.equals(CLIENT) ? "stop" : "uninstall"));
            begin(action + " " + which);
            var bundle = install(which);
            switch (action) {
                case "stop" -> bundle.stop();
                case "uninstall" -> bundle.uninstall();
                case "update" -> bundle.update();
                default -> framework.refresh(bundle);
            }
            if (action.equals("stop") || action.equals("uninstall")) {
                started.remove(which);
            }
        }

        void transfer() throws Exception {
            records.note(name + ": transfer");
            records.note(name + ": " + framework.transfer(ComponentRecords.TTL));
        }

        void configure() throws IOException {
            begin("write the files of the election and the subscription");
            counter++;
            framework.write(LEADER + "-jobs", "ttl=" + ComponentRecords.TTL.toSeconds(), "candidate=" + name + counter);
            framework.write(SHARED + "-app", "prefix=conf/", "pids=app.*", "node=" + name, "groups=g" + counter);
        }

        void changeFile(String pid) throws IOException {
            if (files.add(pid)) {
                records.note(name + ": write the file of " + pid);
                framework.write(pid, "value=local" + ++counter);
            } else {
                records.note(name + ": delete the file of " + pid);
                files.remove(pid);
                Files.delete(framework.file(pid));
            }
        }

        void edit(String pid) throws Exception {
            records.note(name + ": edit " + pid);
            framework.edit(pid, "value", "local" + ++counter);
        }

        void connect(boolean connect) {
            records.note(name + (connect ? ": heal" : ": partition"));
            if (connect) {
                // Without this, the client would first have to notice that its connection is half-open.
                relay.cut();
                relay.heal();
            } else {
                pick(List.<Runnable>of(relay::cut, relay::freeze)).run();
            }
            connected = connect;
        }

        /** During a partition, this is a crash for the others. */
        void restart() throws Exception {
            begin("restart");
            framework.awaitFiles();
            framework.stop();
            references.clear();
            framework.start();
            started.add(CLIENT);
            updateReferences();
        }

        void repair() throws Exception {
            begin("repair");
            if (!connected) {
                connect(true);
            }
            components.values().forEach(each -> each.fault = Fault.NONE);
            updateReferences();
            for (var pid : PIDS) {
                if (files.contains(pid)) {
                    changeFile(pid);
                }
            }
            startBundles();
        }

        void check(boolean repaired, List<String> broken) throws Exception {
            if (has(SHARED, CONFIGURED)) {
                for (var pid : PIDS) {
                    checkConfiguration(pid, broken);
                }
            }
            // SCR does not retry a failed activation by itself.
            if (repaired && PIDS.stream().noneMatch(pid -> component(pid).activation == Fault.THROW)) {
                var problems = framework.problems(component(JOB).value == null ? "sharedconfig/*" : "*");
                if (!problems.isEmpty()) {
                    broken.add(name + " still reports " + problems);
                }
                if (component(GATE).value == null) {
                    broken.add(name + " lacks the condition of the subscription");
                }
            }
        }

        private void checkConfiguration(String pid, List<String> broken) throws Exception {
            var component = component(pid);
            var expected = values.getOrDefault("node/" + name + "/" + pid, values.get(pid));
            var actual = String.valueOf(component.value);
            if (component.fault == Fault.NO_REFERENCE || actual.equals(String.valueOf(expected))) {
                return;
            }
            if (files.contains(pid)
                    && framework
                            .problems("sharedconfig/app")
                            .contains(pid + ": the local configuration was not received")) {
                // A local configuration is never changed, so this is only reported.
                return;
            }
            boolean local = files.contains(pid) && actual.startsWith("local");
            boolean failed = component.value == null && component.activation == Fault.THROW;
            if (!local && !failed) {
                broken.add(component + " has " + actual + " instead of " + expected);
            } else if (expected != null
                    && !framework.problems("sharedconfig/app").contains(pid)) {
                broken.add(name + " does not report that " + pid + (local ? " is local" : " has failed"));
            }
        }

        @Override
        public String toString() {
            return name;
        }
    }
}
