// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.osgi.brought.singleton.Scripted;
import org.kvorum.itests.support.Relay;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;

/**
 * Cluster singletons in two frameworks: a is Felix, and b is Equinox. The cases run at the same time, because they
 * mostly wait.
 */
@Tag("full")
final class SingletonTest {
    private static final String LEADER = "(osgi.condition.id=kvorum.leader.jobs)";
    private static final String TARGET = "osgi.ds.satisfying.condition.target";
    private static final String SINGLETON = "<property name='" + TARGET + "' value='" + LEADER + "'/>";
    private static final String SERVICE = "<service><provide interface='java.lang.Cloneable'/></service>";
    private static final String REFERENCE = "<reference name='needed' interface='java.lang.Cloneable'/>";
    private static final String REQUIRE = "configuration-policy='require'";

    @TempDir
    private Path directory;

    private interface Script {
        void run(Node a, Node b) throws Exception;
    }

    @Test
    void singletonsFollowTheirComponents() throws Exception {
        var cases = new TreeMap<String, Script>();
        cases.put("throws", SingletonTest::aFailedActivationMovesTheLeadership);
        cases.put("variants", SingletonTest::allKindsOfSingletonsMoveTogether);
        cases.put("stopping", SingletonTest::theKeyStaysWhileABundleStops);
        cases.put("clients", SingletonTest::twoClientsAreRefused);
        cases.put("frameworks", SingletonTest::namesakesAreListedAndStayConnected);
        cases.put("standby", SingletonTest::aFrameworkCampaignsOnlyIfAllCanRun);
        for (var event : List.of("activate", "deactivate")) {
            cases.put("hang-" + event, (a, b) -> aHangKeepsTheLock(a, b, event));
            cases.put("loss-" + event, (a, b) -> aHangDelaysNoOtherElection(a, b, event));
        }
        for (var trigger : List.of("client", "leader", "sharedconfig")) {
            cases.put("interrupted-" + trigger, (a, b) -> aClientStopsDuringAnActivation(a, "org.kvorum." + trigger));
        }
        cases.put("component-factory", SingletonTest::aComponentFactoryIsASingleton);
        cases.put("unconfigured", (a, b) -> aMissingElectionIsReported(a));
        run(cases);
    }

    private void run(Map<String, Script> cases) throws Exception {
        cases.keySet().removeIf(name -> !name.matches(System.getProperty("kvorum.cases", ".*")));
        var seat = Seat.at("127.0.0.1", directory, "member").with("unsafe-no-fsync", "true");
        var pool = Executors.newCachedThreadPool();
        try (var member = KvorumFramework.start(seat).awaitReady();
                var keys = EtcdClient.of(member);
                var libraries = new LightFramework.Libraries()) {
            var runs = new ArrayList<Callable<Boolean>>();
            cases.forEach((name, script) -> runs.add(() -> {
                Thread.currentThread().setContextClassLoader(libraries);
                keys.put(name + "/jobs/42", "an ordinary key");
                try (var a = new Node(name, "a", seat, libraries);
                        var b = new Node(name, "b", seat, libraries)) {
                    script.run(a, b);
                }
                return true;
            }));
            assertThat(pool.invokeAll(runs)).allSatisfy(run -> assertThat(run).succeedsWithin(Duration.ZERO));
        } finally {
            pool.shutdownNow();
        }
    }

    private static void aFailedActivationMovesTheLeadership(Node a, Node b) throws Exception {
        a.failing.add("x");
        a.deploy(singleton("x"))
                .campaign("1h")
                .awaitProblem("x does not run in this framework: its activation has failed");
        b.deploy(singleton("x")).campaign("1h").awaitActive("x");
        a.failing.clear();
        b.bundle("app").stop();
        a.awaitActive("x");
        a.await(() -> a.problems().isEmpty());
    }

    private static void allKindsOfSingletonsMoveTogether(Node a, Node b) throws Exception {
        String[] all = {"explicit", "provider", "user", "factory~1", "factory~2"};
        for (var node : List.of(a, b)) {
            node.framework.write("factory-1", TARGET + "=" + LEADER);
            node.framework.write("factory-2", TARGET + "=(|(a=b)" + LEADER + ")");
            node.framework.awaitFiles();
            node.deploy(
                            component(
                                    "explicit",
                                    "",
                                    "<reference name='c' interface='org.osgi.service.condition.Condition'"
                                            + " target='(&amp;(kvorum.leader.token>=1)" + LEADER + ")'/>"),
                            component("provider", "immediate='true'", SINGLETON + SERVICE),
                            component("user", "", SINGLETON + REFERENCE),
                            component("unused", "", SINGLETON + SERVICE.replace("Cloneable", "Object")),
                            component("factory", REQUIRE, ""))
                    .campaign("1h");
            a.awaitActive(all);
        }
        a.await(() -> a.leadsWith("user", 2));
        assertThat(b.framework.transfer(KvorumFramework.TIMEOUT)).contains("not the leader");
        b.other = a;
        a.transferTo("b");
        b.awaitActive(all);
        a.other = b;
        b.bundle("org.apache.felix.scr").stop();
        a.awaitActive(all);
        b.bundle("org.apache.felix.scr").start();
        a.bundle("org.kvorum.leader").stop();
        b.awaitActive(all);
        b.await(() -> b.problems().isEmpty());
    }

    private static void aFrameworkCampaignsOnlyIfAllCanRun(Node a, Node b) throws Exception {
        String[] components = {
            component("x", REQUIRE, SINGLETON),
            component("y", "", SINGLETON + REFERENCE),
            component("z", "enabled='false'", SINGLETON)
        };
        a.framework.write("x");
        a.deploy(components).campaign("1h").awaitProblem("lacks the references [needed");
        b.framework.context().registerService(Cloneable.class, new int[0], null);
        b.deploy(components).campaign("1h").awaitProblem("x has no configuration");
        assertThat(a.shows(0, "standby")).isTrue();
        b.framework.write("x");
        b.awaitActive("x", "y");
        assertThat(a.events).isEmpty();
    }

    private static void aHangKeepsTheLock(Node a, Node b, String event) throws Exception {
        a.hanging.add(event + " x");
        a.deploy(singleton("x")).campaign("1h").await(() -> a.events.contains("activate x"));
        b.other = a;
        b.deploy(singleton("x")).campaign("1h").await(() -> b.shows(2, "candidate"));
        a.await(() -> a.framework.transfer(Duration.ofSeconds(1)).matches(".*state stopping.*has not returned.*"));
        assertThat(b.events).isEmpty();
        a.hanging.clear();
        b.awaitActive("x");
        a.await(() -> a.shows(2, "candidate") && a.problems().isEmpty());
    }

    private static void aHangDelaysNoOtherElection(Node a, Node b, String event) throws Exception {
        a.hanging.add(event + " x");
        a.deploy(singleton("x"), singleton("y").replace("jobs", "other"))
                .campaign("5s")
                .await(() -> a.events.contains("activate x"));
        a.framework.write("org.kvorum.leader-other", "ttl=5s");
        a.await(() -> a.active.contains("y"));
        a.relay.cut();
        b.deploy(singleton("x")).campaign("1h").awaitActive("x");
        a.await(() -> !a.active.contains("y"));
        a.awaitProblem("has not returned");
        a.hanging.clear();
        a.await(() -> a.events.contains("deactivate x"));
        a.relay.heal();
        a.awaitActive("y");
        b.bundle("app").uninstall();
        a.awaitActive("x", "y");
    }

    private static void theKeyStaysWhileABundleStops(Node a, Node b) throws Exception {
        a.hanging.add("deactivate x");
        a.deploy(singleton("x")).campaign("1h").awaitActive("x");
        b.other = a;
        b.deploy(singleton("x")).campaign("1h");
        var stop = new FutureTask<>(() -> {
            a.bundle("app").stop();
            return true;
        });
        new Thread(stop).start();
        a.awaitProblem("has not returned");

        a.hanging.clear();
        stop.get();
        b.awaitActive("x");
    }

    /** Stops the client at each of the first services that the start of a bundle makes a cluster service register. */
    private static void aClientStopsDuringAnActivation(Node a, String trigger) throws Exception {
        var context = a.framework.context();
        var client = a.bundle("org.kvorum.client");
        var started =
                "(|(objectClass=*.ElectionControl)(objectClass=*Hook)(objectClass=*.SynchronousConfigurationListener))";
        a.framework.write("org.kvorum.sharedconfig-app", "prefix=conf/", "pids=app.*");
        a.start("org.kvorum.sharedconfig").deploy(singleton("x")).campaign("5s");
        var owners = new HashSet<>(List.of(a.bundle("org.kvorum.leader"), a.bundle("org.kvorum.sharedconfig")));
        // Each component registers itself and its problems; a subscription also registers two listeners.
        int services = trigger.endsWith("client") ? 6 : trigger.endsWith("leader") ? 2 : 4;
        for (int service = 1; service <= services; service++) {
            a.awaitActive("x");
            a.bundle(trigger).stop();
            var remaining = new AtomicInteger(service);
            var stop = new FutureTask<>(() -> {
                client.stop();
                return true;
            });
            AllServiceListener listener = event -> {
                var owner = event.getServiceReference().getBundle();
                if (event.getType() == ServiceEvent.REGISTERED
                        && (trigger.endsWith("client")
                                ? owners.contains(owner)
                                : a.bundle(trigger).equals(owner))
                        && remaining.decrementAndGet() == 0) {
                    new Thread(stop).start();
                    LockSupport.parkNanos(300_000_000);
                }
            };
            context.addServiceListener(listener);
            a.bundle(trigger).start();
            stop.get();
            context.removeServiceListener(listener);
            a.await(() -> Stream.ofNullable(context.getAllServiceReferences(null, started))
                    .flatMap(Stream::of)
                    .noneMatch(each -> owners.contains(each.getBundle())));
            a.awaitActive();
            // Only a campaign that has stopped leaves no other service for its problems.
            a.await(() -> Stream.ofNullable(context.getAllServiceReferences(null, "(kvorum.problems=election/jobs)"))
                            .flatMap(Stream::of)
                            .count()
                    == (a.problems().contains("has no effect") ? 1 : 0));
            client.start();
        }
        a.await(() -> a.leadsWith("x", 1) && a.framework.problems("*").isEmpty());
    }

    private static void aComponentFactoryIsASingleton(Node a, Node b) throws Exception {
        for (var node : List.of(a, b)) {
            node.deploy(component("x", "factory='jobs'", SINGLETON)).campaign("1h");
            a.await(() -> a.has("(component.factory=jobs)"));
        }
        var factory = a.service("(component.factory=jobs)");
        for (var name : List.of("x1", "x2")) {
            factory.getClass()
                    .getMethod("newInstance", Dictionary.class)
                    .invoke(factory, FrameworkUtil.asDictionary(Map.of("instance", name)));
        }
        a.await(() -> a.leadsWith("x2", 2));
        a.transferTo("b");
        assertThat(a.active).isEmpty();
        b.await(() -> b.has("(component.factory=jobs)"));
        b.await(() -> a.problems().isEmpty() && b.problems().isEmpty());
    }

    private static void aMissingElectionIsReported(Node a) throws Exception {
        a.deploy(singleton("x"))
                .awaitProblem("x requires the election jobs, in which this framework does not campaign");
        a.campaign("1h").await(() -> a.leadsWith("x", 1) && a.problems().isEmpty());
    }

    private static void twoClientsAreRefused(Node a, Node b) throws Exception {
        for (var node : List.of(a, b)) {
            node.deploy(singleton("x")).campaign("1h").awaitActive("x");
            node.framework.write("org.kvorum.client-other", "name=other", "endpoints=" + node.relay.url());
            node.awaitActive();
        }
        a.awaitProblem("2 Client services match");
        Files.delete(a.framework.file("org.kvorum.client-other"));
        a.awaitActive("x");
        a.bundle("app").stop();
        b.framework.write("org.kvorum.leader-jobs", "client.target=(kvorum.client=default)");
        b.awaitActive("x");
    }

    private static void namesakesAreListedAndStayConnected(Node a, Node b) throws Exception {
        var endpoints = "endpoints=" + a.relay.url();
        a.framework.write("org.kvorum.client-cluster", endpoints, "namespace=frameworks/", "timeout=2s", "name=hasty");
        a.await(() -> a.has("(kvorum.client=hasty)"));
        for (var node : List.of(a, b)) {
            node.framework.write("org.kvorum.frameworks", "name=same", "ttl=5s", "timeout=1h");
        }
        a.deploy(component("x", "", SINGLETON.replace("leader.jobs", "connected")))
                .awaitActive("x");
        b.await(() -> b.has("(kvorum.frameworks.count=2)"));
        a.relay.cut();
        b.await(() -> b.has("(kvorum.frameworks.count=1)"));
        assertThat(a.events).containsExactly("activate x");
    }

    private static String singleton(String name) {
        return component(name, "", SINGLETON);
    }

    private static String component(String name, String attributes, String elements) {
        return "<scr:component xmlns:scr='http://www.osgi.org/xmlns/scr/v1.5.0' name='" + name + "' " + attributes + ">"
                + elements + "<implementation class='" + Scripted.class.getName() + "'/></scr:component>";
    }

    /** A framework, and what its components record. */
    private final class Node implements AutoCloseable {
        final Set<String> active = ConcurrentHashMap.newKeySet();
        final Set<String> failing = ConcurrentHashMap.newKeySet();
        final Set<String> hanging = ConcurrentHashMap.newKeySet();
        final List<String> events = new CopyOnWriteArrayList<>();
        final Path home;
        final LightFramework framework;
        final Relay relay;

        /** The framework whose components must have stopped before one starts here. */
        volatile @Nullable Node other;

        Node(String namespace, String name, Seat member, LightFramework.Libraries libraries) throws Exception {
            home = directory.resolve(namespace).resolve(name);
            relay = new Relay(member.clientUrl());
            framework = new LightFramework(home, libraries, name.equals("b"));
            framework.write("org.kvorum.client-cluster", "endpoints=" + relay.url(), "namespace=" + namespace + "/");
            framework.start();
            BiConsumer<String, String> script = this::record;
            framework.context().registerService(BiConsumer.class, script, null);
            start("org.kvorum.leader");
        }

        Node start(String bundle) throws BundleException, IOException {
            for (var jar : Distribution.platform()) {
                if (Distribution.symbolicName(jar).equals(bundle)) {
                    framework.install(jar).start();
                }
            }
            return this;
        }

        private void record(String component, String event) {
            events.add(event + " " + component);
            while (hanging.contains(event + " " + component)) {
                LockSupport.parkNanos(20_000_000);
            }
            if (event.equals("deactivate")) {
                active.remove(component);
                return;
            }

            if (failing.contains(component)) {
                throw new IllegalStateException("an injected fault");
            }
            if (other != null && !other.active.isEmpty()) {
                events.add("overlap");
            }
            active.add(component);
        }

        Node deploy(String... components) throws Exception {

            var file = Files.writeString(home.resolve("all.xml"), "<all>" + String.join("", components) + "</all>");
            framework
                    .install(TestBundles.make(
                            home,
                            "app",
                            Map.of(
                                    "Private-Package",
                                    Scripted.class.getPackageName(),
                                    "-dsannotations",
                                    "!*",
                                    "-includeresource",
                                    "OSGI-INF/all.xml=" + file,
                                    "Service-Component",
                                    "OSGI-INF/all.xml")))
                    .start();
            return this;
        }

        Node campaign(String ttl) throws IOException {
            framework.write("org.kvorum.leader-jobs", "ttl=" + ttl, "candidate=" + home.getFileName());
            return this;
        }

        Bundle bundle(String name) {
            return Stream.of(framework.context().getBundles())
                    .filter(each -> name.equals(each.getSymbolicName()))
                    .findAny()
                    .orElseThrow();
        }

        boolean has(String filter) throws InvalidSyntaxException {
            return framework.context().getAllServiceReferences(null, filter) != null;
        }

        private Object service(String filter) throws InvalidSyntaxException {
            return framework.context().getService(framework.context().getAllServiceReferences(null, filter)[0]);
        }

        void transferTo(String successor) throws Exception {
            assertThat(framework.transfer(KvorumFramework.TIMEOUT)).isEqualTo("the new leader is " + successor);
        }

        boolean shows(int candidates, String role) throws Exception {
            return StatusServices.election(framework.context()).contains("candidates=" + candidates + "] " + role);
        }

        boolean leadsWith(String component, int candidates) throws Exception {
            return active.contains(component) && shows(candidates, "leader");
        }

        String problems() throws Exception {
            return framework.problems("election/jobs");
        }

        void awaitProblem(String text) throws Exception {
            await(() -> problems().contains(text));
        }

        void awaitActive(String... components) throws Exception {
            await(() -> active.equals(Set.of(components)));
        }

        void await(Callable<Boolean> condition) throws Exception {
            var deadline = Instant.now().plus(LifeCycleScenario.TIMEOUT);
            while (!condition.call()) {
                if (Instant.now().isAfter(deadline)) {
                    throw new AssertionError(home + " has recorded " + events + ", and reports " + problems());
                }
                Thread.sleep(50);
            }
        }

        @Override
        public void close() throws BundleException, IOException {
            hanging.clear();
            try (relay) {
                framework.stop();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            assertThat(events).as("%s", home).doesNotContain("overlap");
        }
    }
}
