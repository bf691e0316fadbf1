// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Dictionary;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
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
import org.osgi.util.tracker.ServiceTracker;

/** Cluster singletons in two frameworks. The cases run at the same time, because they mostly wait. */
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
        cases.put("alone", SingletonTest::theOnlyCandidateRetriesWithoutStoppingTheOthers);
        cases.put("variants", SingletonTest::allKindsOfSingletonsMoveTogether);
        cases.put("split", SingletonTest::whatCannotRunIsReported);
        cases.put("tracker", SingletonTest::theLeadershipGoesToAServiceTracker);
        cases.put("hang-activate", (a, b) -> aLossStopsTheOthers(a, b, "activate"));
        cases.put("hang-deactivate", (a, b) -> aLossStopsTheOthers(a, b, "deactivate"));
        cases.put("factory", SingletonTest::aLossStopsTheOtherFactoryConfigurations);
        cases.put("timeout", SingletonTest::anActivationTimesOut);
        cases.put("stopping", SingletonTest::theKeyStaysWhileABundleStops);
        cases.put("slow", SingletonTest::aSlowActivationSucceedsInTheEnd);
        cases.put("chain", SingletonTest::eachActivationOfAChainHasItsOwnTimeout);
        cases.put("stopping-hidden", (a, b) -> theKeyStaysDuringADeactivation(a, b, true));
        cases.put("stopping-connected", (a, b) -> theKeyStaysDuringADeactivation(a, b, false));
        cases.put("actor", SingletonTest::aLossDoesNotWaitForTheThreadOfScr);
        cases.put("minimum", SingletonTest::aWrongPredictionHasABackoff);
        cases.put("flicker", SingletonTest::aLostReferenceKeepsTheBackoff);
        cases.put("clients", SingletonTest::twoClientsAreRefused);
        cases.put("frameworks", SingletonTest::namesakesAreListedAndStayConnected);
        run(cases);
    }

    @Test
    void everyKindOfSingletonIsFollowed() throws Exception {
        var cases = new TreeMap<String, Script>();
        cases.put("hang-alone", SingletonTest::aHungActivationKeepsNoOtherSingletonFromRunning);
        cases.put("transfer", SingletonTest::aTransferReportsWhatBecameOfTheComponents);
        for (var trigger : List.of("client", "leader", "sharedconfig")) {
            cases.put("interrupted-" + trigger, (a, b) -> aClientStopsDuringAnActivation(a, "org.kvorum." + trigger));
        }
        cases.put("component-factory", SingletonTest::aComponentFactoryIsASingleton);
        cases.put("delayed", SingletonTest::aDelayedActivationTimesOut);
        cases.put("indirect", SingletonTest::theUsersOfASingletonAreSingletons);
        cases.put("indirect-hang", SingletonTest::aUserDoesNotKeepAHungProviderInTheLead);
        cases.put("indirect-fallback", SingletonTest::aUserWithAnotherProviderDoesNotCount);
        cases.put("optional", SingletonTest::anOptionalReferenceCountsWhileItsComponentIsActive);
        cases.put("actor-constructor", (a, b) -> aLossSparesAConstructorOnTheThreadOfScr(a));
        cases.put("forgotten", SingletonTest::aComponentThatScrHasGivenUpOnIsStopped);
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
        a.deploy(singleton("x")).campaign("1h").awaitProblem("x cannot run in this framework");
        b.deploy(singleton("x")).campaign("1h").awaitActive("x");
        a.failing.clear();
        b.bundle("app").stop();
        a.awaitActive("x");
        a.await(() -> a.problems().isEmpty());
    }

    private static void theOnlyCandidateRetriesWithoutStoppingTheOthers(Node a, Node b) throws Exception {
        a.failing.add("y");
        a.deploy(singleton("x"), singleton("y")).campaign("1h");
        b.campaign("1h");
        a.await(() -> Collections.frequency(a.events, "activate y") >= 3);
        a.failing.clear();
        a.awaitActive("x", "y");
        assertThat(a.events).containsOnlyOnce("activate x");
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
        a.await(() -> a.status().endsWith("2, leader]]"));
        assertThatThrownBy(b::transfer).hasMessageContaining("not the leader");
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

    private static void whatCannotRunIsReported(Node a, Node b) throws Exception {
        String[] components = {
            component("x", REQUIRE, SINGLETON),
            component("y", "", SINGLETON + REFERENCE),
            component("z", "enabled='false'", SINGLETON)
        };
        a.framework.write("x");
        a.framework.awaitFiles();
        a.deploy(components).campaign("1h").awaitActive("x");
        b.framework.context().registerService(Cloneable.class, new int[0], null);
        b.deploy(components).campaign("1h").awaitProblem("y does not run in the leader a");
        a.awaitProblem("lacks the references [needed]");
        a.awaitProblem("it is disabled");
        assertThat(a.events).containsExactly("activate x");
        b.other = a;
        b.framework.write("x");
        b.awaitActive("x", "y");
    }

    private static void theLeadershipGoesToAServiceTracker(Node a, Node b) throws Exception {
        a.campaign("1h").awaitProblem("Nothing in the leader requires");
        var tracker = new ServiceTracker<>(b.framework.context(), FrameworkUtil.createFilter(LEADER), null);
        tracker.open();
        b.campaign("1h").await(() -> tracker.size() == 1);
    }

    private static void aLossStopsTheOthers(Node a, Node b, String event) throws Exception {
        String[] components = {singleton("x"), singleton("y"), singleton("z")};
        a.hanging.add(event + " y");
        a.deploy(components)
                .campaign("10s")
                .await(() -> a.events.containsAll(List.of("activate x", "activate y", "activate z")));
        a.relay.cut();
        b.deploy(components).campaign("1h").awaitActive("x", "y", "z");
        a.await(() -> !a.active.contains("x") && !a.active.contains("z"));
        a.awaitProblem("has not returned");
        a.events.clear();
        a.hanging.clear();
        a.relay.heal();
        a.await(() -> a.status().endsWith("2, candidate]]"));
        assertThat(a.active).isEmpty();
        assertThat(a.events).isSubsetOf("deactivate y");
        b.bundle("app").uninstall();
        a.awaitActive("x", "y", "z");
    }

    /** SCR does not deactivate a component that loses a reference during its constructor. */
    private static void anActivationTimesOut(Node a, Node b) throws Exception {
        a.hanging.add("activate x");
        a.deploy(component("x", "init='2'", SINGLETON).replace("Scripted", "Constructed"))
                .campaign("3")
                .await(() -> a.events.contains("activate x"));
        b.deploy(singleton("x")).campaign("1h").awaitActive("x");
        a.hanging.clear();
        a.await(() -> a.events.contains("deactivate x"));
    }

    private static void aLossStopsTheOtherFactoryConfigurations(Node a, Node b) throws Exception {
        a.framework.write("f-1");
        a.deploy(component("f", REQUIRE, SINGLETON)).campaign("5s").awaitActive("f~1");
        a.hanging.add("activate f~2");
        a.framework.write("f-2");
        a.await(() -> a.events.contains("activate f~2"));
        a.relay.cut();
        b.campaign("1h");
        a.awaitActive();
        a.hanging.clear();
        a.await(() -> a.events.contains("deactivate f~2"));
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
        a.awaitProblem("but x has not returned");
        // Longer than the lock timeout of SCR.
        Thread.sleep(6_000);
        a.hanging.clear();
        stop.get();
        b.awaitActive("x");
    }

    /** It runs on the thread of another condition. SCR hides the component when its bundle has stopped. */
    private static void theKeyStaysDuringADeactivation(Node a, Node b, boolean hidden) throws Exception {
        a.hanging.add("deactivate x");
        a.framework.write("org.kvorum.frameworks", "timeout=1h");
        a.deploy(component(
                                "x",
                                "",
                                SINGLETON + "<reference name='c' interface='org.osgi.service.condition.Condition'"
                                        + " target='(osgi.condition.id=kvorum.connected)'/>")
                        .replace("Scripted", "Unrelated"))
                .campaign("1h")
                .awaitActive("x");
        b.other = a;
        b.deploy(singleton("x")).campaign("1h");
        a.await(() -> a.status().endsWith("2, leader]]"));
        Files.delete(a.framework.file("org.kvorum.frameworks"));
        a.await(() -> a.events.contains("deactivate x"));
        if (hidden) {
            a.bundle("app").stop();
        } else {
            a.framework.transfer("jobs");
        }
        // Longer than two lock timeouts of SCR.
        Thread.sleep(12_000);
        a.hanging.clear();
        b.awaitActive("x");
    }

    private static void aSlowActivationSucceedsInTheEnd(Node a, Node b) throws Exception {
        for (var node : List.of(a, b)) {
            node.activation = Duration.ofSeconds(9);
            node.deploy(singleton("x")).campaign("2s");
        }
        a.await(() -> a.leadsWith("x", 2) || b.leadsWith("x", 2));
    }

    private static void eachActivationOfAChainHasItsOwnTimeout(Node a, Node b) throws Exception {
        var chain = new ArrayList<String>();
        for (int i = 0; i < 16; i++) {
            var previous = REFERENCE.replace("/>", " target='(component.name=x" + (i - 1) + ")'/>");
            chain.add(component("x" + i, "immediate='true'", SINGLETON + SERVICE + (i == 0 ? "" : previous)));
        }
        a.activation = Duration.ofSeconds(2);
        a.deploy(chain.toArray(String[]::new)).campaign("5s").await(() -> {
            assertThat(a.problems()).doesNotContain("cannot run in this framework");
            return a.active.size() == chain.size();
        });
    }

    private static void aLossDoesNotWaitForTheThreadOfScr(Node a, Node b) throws Exception {
        a.hanging.addAll(List.of("activate y", "activate unrelated"));
        a.deploy(
                        singleton("x"),
                        component("y", REQUIRE, SINGLETON),
                        component("unrelated", "enabled='false'", "").replace("Scripted", "Unrelated"))
                .campaign("10s")
                .awaitActive("x");
        a.enable("unrelated");
        a.framework.write("y");
        a.await(() -> a.events.containsAll(a.hanging));
        a.relay.cut();
        a.awaitActive();
        a.hanging.clear();
        a.await(() -> a.events.contains("deactivate y"));
        a.awaitActive("unrelated");
    }

    /** Only a leader finds out that the provider does not satisfy y. */
    private static void aWrongPredictionHasABackoff(Node a, Node b) throws Exception {
        var needed = "<property name='needed.cardinality.minimum' value='2'/>"
                + REFERENCE.replace("/>", " cardinality='1..n'/>");
        for (var node : List.of(a, b)) {
            node.deploy(
                            singleton("x"),
                            component("provider", "immediate='true'", SINGLETON + SERVICE),
                            component("y", "", SINGLETON + needed))
                    .campaign("1h")
                    .await(() -> node.events.contains("activate x"));
        }
        a.awaitProblem("y cannot run in this framework: it lacks the references [needed]");
        Thread.sleep(5_000);
        assertThat(b.events).doesNotContain("deactivate x");
    }

    private static void aLostReferenceKeepsTheBackoff(Node a, Node b) throws Exception {
        var needed = a.framework.context().registerService(Cloneable.class, new int[0], null);
        b.framework.context().registerService(Cloneable.class, new int[0], null);
        for (var node : List.of(a, b)) {
            node.failing.add("y");
            node.deploy(singleton("x"), component("y", "", SINGLETON + REFERENCE))
                    .campaign("1h")
                    .awaitProblem("y cannot run in this framework");
        }
        needed.unregister();
        Thread.sleep(3_000);
        a.framework.context().registerService(Cloneable.class, new int[0], null);
        Thread.sleep(5_000);
        assertThat(b.events).doesNotContain("deactivate x");
    }

    private static void aHungActivationKeepsNoOtherSingletonFromRunning(Node a, Node b) throws Exception {
        String[] components = {singleton("x"), singleton("y"), singleton("z")};
        a.hanging.add("activate y");
        a.deploy(components).campaign("10s");
        for (int loss = 0; loss < 2; loss++) {
            a.awaitActive("x", "z");
            a.relay.cut();
            a.awaitActive();
            a.relay.heal();
        }
        a.awaitActive("x", "z");
        a.awaitProblem("y has not returned");
        assertThat(a.events).containsOnlyOnce("activate y");
        a.hanging.clear();
        a.await(() ->
                a.leadsWith("y", 1) && a.active.size() == 3 && a.problems().isEmpty());
        b.deploy(components).campaign("1h");
        a.bundle("org.kvorum.leader").stop();
        a.awaitActive();
        b.awaitActive("x", "y", "z");
    }

    private static void aTransferReportsWhatBecameOfTheComponents(Node a, Node b) throws Exception {
        a.deploy(singleton("x")).campaign("1h").awaitActive("x");
        b.failing.add("x");
        b.deploy(singleton("x")).campaign("1h");
        a.await(() -> {
            assertThatThrownBy(a::transfer).hasMessageContaining("no other framework can run as many");
            return b.events.contains("activate x");
        });
        a.awaitActive("x");
    }

    /** Stops the client at each of the first services that the start of a bundle makes a cluster service register. */
    private static void aClientStopsDuringAnActivation(Node a, String trigger) throws Exception {
        var context = a.framework.context();
        var client = a.bundle("org.kvorum.client");
        var started = "(|(kvorum.transfer=*)(objectClass=*Hook)(objectClass=*.SynchronousConfigurationListener))";
        a.framework.write("org.kvorum.sharedconfig-app", "prefix=conf/", "pids=app.*");
        a.start("org.kvorum.sharedconfig").deploy(singleton("x")).campaign("5s");
        var owners = new HashSet<>(List.of(a.bundle("org.kvorum.leader"), a.bundle("org.kvorum.sharedconfig")));
        for (int service = 1; service <= (trigger.endsWith("client") ? 8 : 4); service++) {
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
        assertThat(b.has("(component.factory=jobs)")).isTrue();
        b.await(() -> a.problems().isEmpty() && b.problems().isEmpty());
    }

    private static void aDelayedActivationTimesOut(Node a, Node b) throws Exception {
        a.hanging.add("activate x");
        a.deploy(component("x", "", SINGLETON + SERVICE)).campaign("5s");
        new Thread(new ServiceTracker<>(a.framework.context(), Cloneable.class, null)::open).start();
        new ServiceTracker<>(b.framework.context(), Cloneable.class, null).open();
        a.await(() -> a.events.contains("activate x"));
        b.deploy(component("x", "", SINGLETON + SERVICE)).campaign("1h").awaitActive("x");
        a.hanging.clear();
        a.await(() -> a.events.contains("deactivate x"));
    }

    private static void theUsersOfASingletonAreSingletons(Node a, Node b) throws Exception {
        String[] components = {
            component("gate", "", SINGLETON + SERVICE),
            component("link", "", REFERENCE + SERVICE.replace("Cloneable", "Object")),
            component("job", "", REFERENCE.replace("Cloneable'", "Object' target='(component.name=link)'"))
        };
        a.failing.add("job");
        a.deploy(components).campaign("1h").awaitProblem("job cannot run in this framework");
        b.other = a;
        b.deploy(components).campaign("1h").awaitActive("job");
    }

    private static void aUserDoesNotKeepAHungProviderInTheLead(Node a, Node b) throws Exception {
        String[] components = {
            component("provider", "", SINGLETON + SERVICE),
            component("user", "", REFERENCE.replace("/>", " bind='bind'/>")).replace("Scripted", "Unrelated")
        };
        a.hanging.add("activate provider");
        a.deploy(components).campaign("5s").await(() -> a.events.contains("activate provider"));
        b.deploy(components).campaign("1h").awaitActive("provider", "user");
        a.hanging.clear();
        a.await(() -> a.events.contains("deactivate provider") && a.active.isEmpty());
    }

    /** As with Remote Services, the user needs the singleton in only one framework. */
    private static void aUserWithAnotherProviderDoesNotCount(Node a, Node b) throws Exception {
        String[] components = {
            component("provider", "immediate='true'", SINGLETON + SERVICE), component("user", "", REFERENCE)
        };
        a.deploy(components).campaign("1h").awaitActive("provider", "user");
        b.framework.context().registerService(Cloneable.class, new int[0], null);
        b.deploy(components).campaign("1h");
        a.transferTo("b");
        b.awaitActive("provider", "user");
        assertThat(a.active).isEmpty();
    }

    private static void anOptionalReferenceCountsWhileItsComponentIsActive(Node a, Node b) throws Exception {
        var optional = "<reference name='c' interface='org.osgi.service.condition.Condition' cardinality='0..1'"
                + " policy='dynamic' target='" + LEADER + "'/>";
        a.deploy(component("x", "", REFERENCE + optional)).campaign("1h").awaitProblem("Nothing in the leader");
        b.deploy(component("x", "", optional)).campaign("1h").await(() -> b.leadsWith("x", 1));
    }

    /** SCR waits five seconds for an activation that has lost a reference, and then shows it as unsatisfied. */
    private static void aComponentThatScrHasGivenUpOnIsStopped(Node a, Node b) throws Exception {
        var needed = a.framework.context().registerService(Cloneable.class, new int[0], null);
        a.hanging.add("activate y");
        a.deploy(singleton("x"), component("y", "", SINGLETON + REFERENCE)).campaign("1h");
        a.awaitProblem("y runs nowhere. In this framework, its activation has not finished");
        needed.unregister();
        a.hanging.clear();
        a.awaitActive("x", "y");
        b.other = a;
        b.deploy(singleton("x"), singleton("y")).campaign("1h").awaitActive("x", "y");
    }

    private static void aLossSparesAConstructorOnTheThreadOfScr(Node a) throws Exception {
        a.hanging.add("activate y");
        a.deployAs("other", singleton("x").replace("Scripted", "Unrelated"))
                .deploy(component("y", "init='2' enabled='false'", SINGLETON).replace("Scripted", "Constructed"))
                .campaign("10s")
                .awaitActive("x");
        a.enable("y");
        a.await(() -> a.events.contains("activate y"));
        a.relay.cut();
        a.awaitActive();
        a.hanging.clear();
        a.await(() -> a.events.contains("deactivate y"));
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

        volatile Duration activation = Duration.ZERO;

        Node(String namespace, String name, Seat member, LightFramework.Libraries libraries) throws Exception {
            home = directory.resolve(namespace).resolve(name);
            relay = new Relay(member.clientUrl());
            framework = new LightFramework(home, libraries);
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
            new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, activation.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            if (failing.contains(component)) {
                throw new IllegalStateException("an injected fault");
            }
            if (other != null && !other.active.isEmpty()) {
                events.add("overlap");
            }
            active.add(component);
        }

        Node deploy(String... components) throws Exception {
            return deployAs("app", components);
        }

        Node deployAs(String bundle, String... components) throws Exception {
            var file = Files.writeString(home.resolve("all.xml"), "<all>" + String.join("", components) + "</all>");
            framework
                    .install(TestBundles.make(
                            home,
                            bundle,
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

        String status() throws InvalidSyntaxException {
            var filter = "(kvorum.status=elections)";
            return has(filter) && service(filter) instanceof Supplier<?> rows
                    ? rows.get().toString()
                    : "";
        }

        @SuppressWarnings("unchecked")
        String transfer() throws InvalidSyntaxException {
            return ((Function<Duration, String>) service("(kvorum.transfer=jobs)")).apply(KvorumFramework.TIMEOUT);
        }

        void transferTo(String successor) throws Exception {
            await(() -> {
                try {
                    assertThat(transfer()).isEqualTo(successor);
                    return true;
                } catch (IllegalStateException e) {
                    // An offer arrives by a watch, which may be behind the read of the status.
                    assertThat(e).hasMessageContaining("no other framework can run");
                    return false;
                }
            });
        }

        boolean leadsWith(String component, int candidates) throws InvalidSyntaxException {
            return active.contains(component)
                    && status().endsWith(candidates + ", leader]]")
                    && active.contains(component);
        }

        /** SCR activates the component on its own thread. */
        void enable(String component) throws Exception {
            var scr = service("(objectClass=*.ServiceComponentRuntime)");
            var description = scr.getClass()
                    .getMethod("getComponentDescriptionDTO", Bundle.class, String.class)
                    .invoke(scr, bundle("app"), component);
            scr.getClass().getMethod("enableComponent", description.getClass()).invoke(scr, description);
        }

        String problems() throws InvalidSyntaxException {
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
