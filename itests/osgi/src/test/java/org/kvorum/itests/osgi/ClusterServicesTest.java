// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.PutOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.osgi.brought.singleton.NightlyJob;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;
import org.kvorum.itests.support.Relay;
import org.osgi.framework.FrameworkUtil;

/**
 * The features of docs/extend/cluster-services.md in two frameworks. With Kvorum, the first one has the member; with
 * etcd, both are clients. The second one can be cut off.
 */
@Tag("full")
final class ClusterServicesTest {
    private static final String CLIENT =
            "org.kvorum.(api.client|bytes|client|command|concurrent|frames|text|tls|logging)|slf4j.api|org.apache.felix.scr|org.osgi..*";
    private static final String SERVICES =
            "org.kvorum.(leader|sharedconfig|remoteservices)|org.apache.felix.(configadmin|fileinstall|cm.json|converter)|.*johnzon|org.osgi..*";

    /** The types of an {@code EndpointEvent}. */
    private static final int ADDED = 1, REMOVED = 2, MODIFIED = 4, MODIFIED_ENDMATCH = 8;

    @TempDir
    private Path directory;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @SuppressWarnings("NullAway.Init")
    private KvorumFramework first, second;

    @SuppressWarnings("NullAway.Init")
    private Relay relay;

    @SuppressWarnings("NullAway.Init")
    private EtcdClient keys;

    private <T extends AutoCloseable> T own(T resource) {
        opened.push(resource);
        return resource;
    }

    @AfterEach
    void close() throws Exception {
        for (var resource : opened) {
            resource.close();
        }
    }

    private void start(boolean etcd) throws Exception {
        var seat = Seat.at("127.0.0.1", directory, "a");
        if (etcd) {
            startEtcd(seat);
            first = client("a", seat.clientUrl());
        } else {
            first = withServices(own(KvorumFramework.start(seat)).awaitReady());
        }
        keys = own(new EtcdClient(seat.clientUrl()));
        relay = own(new Relay(seat.clientUrl()));
        second = client("b", relay.url());
    }

    private void startEtcd(Seat seat) throws Exception {
        var command = new ArrayList<>(List.of(Program.ETCD.path().toString()));
        seat.properties().forEach((name, value) -> command.add(name.replace("kvorum.config.", "--") + "=" + value));
        var log = Files.createTempFile(directory, "etcd", ".log");
        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        opened.push(() -> process.destroyForcibly().waitFor());
        await("etcd serves", () -> Files.readString(log).contains("serving client traffic"));
    }

    private KvorumFramework client(String name, String url) throws Exception {
        var others = Distribution.bundles().stream()
                .map(Distribution::symbolicName)
                .filter(bundle -> !bundle.matches(CLIENT));
        var framework =
                withServices(own(KvorumFramework.start(Seat.free(directory, name), others.toArray(String[]::new))));
        configure(framework, "org.kvorum.client-cluster", "endpoints=" + url);
        return framework;
    }

    private static KvorumFramework withServices(KvorumFramework framework) throws Exception {
        Files.createDirectories(framework.configurations());
        install(
                framework,
                Distribution.platform().stream()
                        .filter(jar -> Distribution.symbolicName(jar).matches(SERVICES))
                        .toList());
        return framework;
    }

    private static void install(KvorumFramework framework, List<Path> jars) throws Exception {
        var bundles = new ArrayList<org.osgi.framework.Bundle>();
        for (var jar : jars) {
            bundles.add(framework.install(jar));
        }
        for (var bundle : bundles) {
            bundle.start();
        }
    }

    private static Path configure(KvorumFramework framework, String name, String... lines) throws IOException {
        var whole = Files.write(framework.seat().directory().resolve("next"), List.of(lines));
        return Files.move(whole, framework.configurations().resolve(name + ".cfg"), StandardCopyOption.ATOMIC_MOVE);
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        Await.every(20).atMost(KvorumFramework.TIMEOUT).until(() -> what + "\n" + log(), condition);
    }

    /** A framework may write to the file of one that has started later. */
    private String log() {
        try {
            return first == null || second == null
                    ? ""
                    : String.join("\n", first.log()) + String.join("\n", second.log());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String subscription(KvorumFramework framework) throws Exception {
        return StatusServices.call(framework.context(), "(objectClass=*.SubscriptionStatus)", "items")
                .replace("state=", "");
    }

    private static boolean has(KvorumFramework framework, String filter) throws Exception {
        return framework.context().getAllServiceReferences(null, filter) != null;
    }

    @Test
    void frameworksCooperate() throws Exception {
        cooperate(false);
    }

    @Test
    @Needs(Program.ETCD)
    void frameworksCooperateThroughEtcd() throws Exception {
        cooperate(true);
    }

    private void cooperate(boolean etcd) throws Exception {
        start(etcd);
        aSingletonRunsOnce();
        frameworksAreListed();
        configurationsAreShared();
        aServiceIsCalledRemotely();
        configurationsSurviveAnEmptyCluster(etcd);
    }

    private void aSingletonRunsOnce() throws Exception {
        // The tokens of the active singletons, and all tokens in the order of their activation.
        var active = new ConcurrentHashMap<KvorumFramework, Long>();
        var tokens = new CopyOnWriteArrayList<Long>();
        var twice = new AtomicBoolean();
        var application = TestBundles.makeOf(directory, "jobs", NightlyJob.class);
        for (var framework : List.of(first, second)) {
            LongConsumer reporter = token -> {
                if (token == 0) {
                    LockSupport.parkNanos(framework == first ? 300_000_000 : 0);
                    active.remove(framework);
                } else {
                    twice.compareAndSet(false, !active.isEmpty());
                    tokens.add(token);
                    active.put(framework, token);
                }
            };
            framework.context().registerService(LongConsumer.class, reporter, null);
            framework.install(application).start();
        }

        var file = configure(first, "org.kvorum.leader-jobs", "ttl=3600");
        await("the first leads", () -> active.containsKey(first));
        configure(second, "org.kvorum.leader-jobs", "ttl=10");
        await("the second waits", () -> keys.range("osgi/elections/jobs/").size() == 2);
        var row = "Standing[leader=a, token=" + tokens.get(0) + ", candidates=2] candidate";
        await(
                "the second shows " + row,
                () -> StatusServices.election(second.context()).equals(row));
        Files.delete(file);
        await("the second leads, long before the TTL", () -> active.containsKey(second));

        configure(first, "org.kvorum.leader-jobs", "ttl=3600");
        await("the first waits", () -> keys.range("osgi/elections/jobs/").size() == 2);
        relay.cut();
        await("the first leads again", () -> active.containsKey(first));
        relay.heal();
        await(
                "the second campaigns again",
                () -> keys.range("osgi/elections/jobs/").size() == 2);
        assertThat(twice).isFalse();
        assertThat(tokens).hasSizeGreaterThanOrEqualTo(3).isSorted().doesNotHaveDuplicates();
    }

    private void frameworksAreListed() throws Exception {
        var connected = "(osgi.condition.id=kvorum.connected)";
        configure(first, "org.kvorum.frameworks");
        configure(second, "org.kvorum.frameworks", "ttl=3");
        await(
                "both are listed",
                () -> has(first, "(&(kvorum.frameworks=a)(kvorum.frameworks=b))") && has(second, connected));
        relay.cut();
        await("the second is gone", () -> has(first, "(kvorum.frameworks.count=1)") && !has(second, connected));
        var list = first.context()
                .getServiceReferences(Supplier.class, "(kvorum.frameworks.count=*)")
                .iterator()
                .next();
        // On a busy machine, the lease of b may have expired before the cut, with its next registration on the way.
        await(
                "the list has only the first",
                () -> List.of("a").equals(first.context().getService(list).get()));
        relay.heal();
        await("the second is back", () -> has(first, "(kvorum.frameworks.count=2)") && has(second, connected));
    }

    /** Returns the properties of a configuration, without the private and the automatic ones. */
    private static Map<String, Object> configuration(KvorumFramework framework, String pid) throws Exception {
        var api = framework.bundle("org.apache.felix.configadmin");
        var type = "org.osgi.service.cm.ConfigurationAdmin";
        var admin = framework.context().getService(framework.context().getAllServiceReferences(type, null)[0]);
        var found = (Object[]) api.loadClass(type)
                .getMethod("listConfigurations", String.class)
                .invoke(admin, "(service.pid=" + pid + ")");
        var values = new TreeMap<String, Object>();
        try {
            if (found != null
                    && api.loadClass("org.osgi.service.cm.Configuration")
                                    .getMethod("getProperties")
                                    .invoke(found[0])
                            instanceof Dictionary<?, ?> properties) {
                Collections.list(properties.keys()).forEach(name -> values.put(name.toString(), properties.get(name)));
            }
        } catch (InvocationTargetException e) {
            assertThat(e).as("it was deleted meanwhile").hasCauseInstanceOf(IllegalStateException.class);
        }
        values.keySet().removeIf(name -> name.matches("(\\.|service\\.|felix\\.).*"));
        return values;
    }

    private void expect(KvorumFramework framework, String pid, Map<String, Object> properties) throws Exception {
        await(pid + " is " + properties, () -> configuration(framework, pid).equals(properties));
    }

    /** Returns when a framework has processed all earlier writes. */
    private void awaitApplied(KvorumFramework framework) throws Exception {
        for (int pass = 0; pass < 2; pass++) {
            long mark = System.nanoTime();
            keys.put("conf/app.mark", "{\"mark\": " + mark + "}");
            expect(framework, "app.mark", Map.of("mark", mark));
        }
    }

    /** Puts keys in one transaction; an empty value deletes its key. */
    private void commit(String... keysAndValues) throws Exception {
        var operations = new ArrayList<Op>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            var key = EtcdClient.bytes("conf/" + keysAndValues[i]);
            var value = keysAndValues[i + 1];
            operations.add(
                    value.isEmpty()
                            ? Op.delete(key, DeleteOption.DEFAULT)
                            : Op.put(key, EtcdClient.bytes(value), PutOption.DEFAULT));
        }
        keys.jetcd()
                .getKVClient()
                .txn()
                .Then(operations.toArray(Op[]::new))
                .commit()
                .get();
    }

    private void configurationsAreShared() throws Exception {
        configure(second, "app.local", "own=yes");
        expect(second, "app.local", Map.of("own", "yes"));
        configure(first, "org.kvorum.sharedconfig-app", "prefix=conf/", "pids=app.*, org.kvorum.*");
        configure(second, "org.kvorum.sharedconfig-app", "prefix=conf/", "pids=app.*", "groups=east");
        commit(
                "app.db",
                "{\"port:Integer\": 5432, \"host\": \"db\", \"pool\": 1}",
                "group/east/app.db",
                "{\"HOST\": \"east\", \"pool\": 2}",
                "node/b/app.db",
                "{\"pool\": 3}",
                "app.queue~orders",
                "{\"durable\": true}",
                "app.local",
                "{\"own\": \"no\"}",
                "other",
                "{\"a\": 1}",
                "org.kvorum.sharedconfig~more",
                "{\"a\": 1}");
        var database = Map.<String, Object>of("port", 5432, "host", "db", "pool", 1L);
        expect(first, "app.db", database);
        expect(second, "app.db", Map.of("port", 5432, "host", "east", "pool", 3L));
        expect(second, "app.queue~orders", Map.of("durable", true));
        expect(first, "app.local", Map.of("own", "no"));
        assertThat(configuration(first, "other")).isEmpty();
        assertThat(configuration(first, "org.kvorum.sharedconfig~more")).isEmpty();

        commit("app.local", "");
        expect(first, "app.local", Map.of());
        awaitApplied(second);
        assertThat(configuration(second, "app.local")).isEqualTo(Map.of("own", "yes"));

        // One invalid key holds back its whole transaction, but no other.
        commit("app.db", "{\"port\": 1}", "app.queue~orders", "", "app.bad", "{");
        // A read that combines it with later writes could not tell what belongs to this transaction.
        awaitApplied(first);
        awaitApplied(second);
        for (var invalid : List.of(
                "[]",
                "{\"n:Integer\": \"x\"}",
                "{\"n:Unknown\": 1}",
                "{\"n:Byte\": 300}",
                "{\"n:Boolean\": \"yes\"}",
                "{\"n\": null}",
                "{\"\": 1}",
                "{} {}",
                "{\"felix.filein\\u017ftall.filename\": \"file:/x\"}",
                "{\"felix.fileinstall.filename\": \"file:/x\"}")) {
            commit("app.other", invalid);
            commit("app.bad", invalid);
            awaitApplied(first);
            assertThat(configuration(first, "app.other")).as(invalid).isEmpty();
        }
        assertThat(configuration(first, "app.db")).isEqualTo(database);
        assertThat(configuration(first, "app.queue~orders")).isNotEmpty();
        // A pass writes the configurations first, and reports when the components have them.
        for (var row : List.of("conf/app.bad, not applied", "app.db, not applied", "app.mark, applied")) {
            await(row, () -> subscription(first).contains(row));
        }
        await("the invalid key is logged", () -> log().contains("conf/app.bad"));
        commit("app.bad", "");
        expect(first, "app.db", Map.of("port", 1L));
        expect(first, "app.queue~orders", Map.of());
        commit("app.other", "");

        commit("app..mark", "{\"mark\": 0}");
        commit("app.odd", "{\"a\": \"\\\\\", \"b\": \"/a/*/b\", \"c\": \"*/\", \"d:Collection\": []}");
        expect(first, "app.odd", Map.of("a", "\\", "b", "/a/*/b", "c", "*/", "d", List.of()));
        awaitApplied(first);
        assertThat(configuration(first, "app..mark")).isEmpty();
        assertThat(log().lines()
                        .filter(line -> line.contains("applied a") && line.contains("app.odd"))
                        .count())
                .isLessThanOrEqualTo(4);
        commit("app..mark", "");

        // A framework without a quorum keeps its configurations, and catches up later.
        commit("app.gone", "{\"a\": 1}");
        expect(second, "app.gone", Map.of("a", 1L));
        relay.cut();
        second.bundle("org.kvorum.sharedconfig").stop();
        commit("app.gone", "");
        second.bundle("org.kvorum.sharedconfig").start();
        assertThat(configuration(second, "app.gone")).isNotEmpty();
        relay.heal();
        expect(second, "app.gone", Map.of());
    }

    private void configurationsSurviveAnEmptyCluster(boolean etcd) throws Exception {
        var before = configuration(second, "app.db");
        var empty = Seat.at("127.0.0.1", directory, "empty");
        if (etcd) {
            startEtcd(empty);
        } else {
            own(KvorumFramework.start(empty)).awaitReady();
        }
        // Without its history, the other cluster cannot show that it never had the keys.
        keys = own(new EtcdClient(empty.clientUrl()));
        for (int i = 0; i < 200; i++) {
            keys.put("filler", "v");
        }
        keys.jetcd().getKVClient().compact(200).get();
        relay.leadTo(empty.clientUrl());
        relay.cut();
        relay.heal();
        awaitApplied(second);
        assertThat(configuration(second, "app.db")).isEqualTo(before).isNotEmpty();
    }

    private void aServiceIsCalledRemotely() throws Exception {
        for (var framework : List.of(first, second)) {
            // A lease that expires during a pause would add events.
            configure(framework, "org.kvorum.remoteservices", "ttl=10");
            await("the discovery runs", () -> has(framework, "(endpoint.listener.scope=*)"));
            try (var jars = Files.list(Path.of("target/aries"))) {
                install(framework, jars.sorted().toList());
            }
        }
        var properties = new HashMap<String, Object>(Map.of(
                "service.exported.interfaces",
                "*",
                "aries.rsa.hostname",
                "127.0.0.1",
                "aries.rsa.port",
                FreePorts.of(1)[0],
                "zones",
                new int[] {1, 2},
                "color",
                "red"));
        var exported =
                second.context().registerService(Callable.class, new Greeter(), FrameworkUtil.asDictionary(properties));

        var consumer = first.bundle("jobs").getBundleContext();
        consumer.addServiceListener(event -> {}, "(objectClass=" + Callable.class.getName() + ")");
        await("the service is imported", () -> has(first, "(&(service.imported=*)(zones>=2)(color=red))"));
        await("the call succeeds", () -> {
            var reference = consumer.getServiceReference(Callable.class);
            var service = reference == null ? null : consumer.getService(reference);
            return service != null && service.call().equals("hello");
        });

        relay.cut();
        await("the service disappears with its lease", () -> !has(first, "(service.imported=*)"));
        relay.heal();
        await("the service is back", () -> has(first, "(service.imported=*)"));

        // Aries does not update an imported service, so a listener of the test receives the changes.
        var events = listen(first, "(color=b*)");
        for (var step : List.of("blue " + ADDED, "black " + MODIFIED, "red " + MODIFIED_ENDMATCH, "blue " + ADDED)) {
            properties.put("color", step.substring(0, step.indexOf(' ')));
            exported.setProperties(FrameworkUtil.asDictionary(properties));
            await(step, () -> step.equals(events.peek()));
            events.remove();
        }
        exported.unregister();
        await("the listener is notified", () -> ("blue " + REMOVED).equals(events.peek()));
        await(
                "the service is removed",
                () -> !has(first, "(service.imported=*)")
                        && keys.range("osgi/endpoints/").isEmpty());
        aTopologyManagerOfVersion10IsServed();
    }

    /** OSGi Compendium, chapter 122: a discovery of version 1.1 also serves and offers {@code EndpointListener}. */
    private void aTopologyManagerOfVersion10IsServed() throws Exception {
        var name = "org.osgi.service.remoteserviceadmin.EndpointListener";
        var calls = new ConcurrentLinkedQueue<String>();
        var type = first.bundle("org.kvorum.remoteservices").loadClass(name);
        InvocationHandler handler = (_, method, arguments) -> method.getDeclaringClass() == Object.class
                ? method.invoke(name, arguments)
                : calls.add(method.getName() + " " + ((Map<?, ?>) property(arguments[0], "getProperties")).get("age"));
        first.bundle("jobs")
                .getBundleContext()
                .registerService(
                        name,
                        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler),
                        FrameworkUtil.asDictionary(Map.of("endpoint.listener.scope", "(age=*)")));

        var discovery = second.bundle("org.kvorum.remoteservices");
        var context = second.bundle("jobs").getBundleContext();
        var listener = context.getService(Stream.of(context.getAllServiceReferences(name, null))
                .filter(reference -> reference.getBundle().equals(discovery))
                .findFirst()
                .orElseThrow());
        var description = discovery.loadClass("org.osgi.service.remoteserviceadmin.EndpointDescription");
        for (var step : List.of(
                List.of("endpointAdded 1"),
                List.of("endpointRemoved 2", "endpointAdded 2"),
                List.of("endpointRemoved 2"))) {
            var call = step.getLast().split(" ", -1);
            var endpoint = description
                    .getConstructor(Map.class)
                    .newInstance(Map.of(
                            "endpoint.id",
                            "legacy",
                            "endpoint.framework.uuid",
                            context.getProperty("org.osgi.framework.uuid"),
                            "objectClass",
                            new String[] {"example.Legacy"},
                            "service.imported.configs",
                            "example",
                            "age",
                            call[1]));
            discovery
                    .loadClass(name)
                    .getMethod(call[0], description, String.class)
                    .invoke(listener, endpoint, "");
            await(step.toString(), () -> calls.size() >= step.size());
            assertThat(calls).containsExactlyElementsOf(step);
            calls.clear();
        }
    }

    /** Registers an endpoint listener, which records the color of each endpoint and the type of the event. */
    private static Queue<String> listen(KvorumFramework framework, String scope) throws Exception {
        var type = framework
                .bundle("org.kvorum.remoteservices")
                .loadClass("org.osgi.service.remoteserviceadmin.EndpointEventListener");
        var events = new ConcurrentLinkedQueue<String>();
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getDeclaringClass() == Object.class) {
                return method.invoke(scope, arguments);
            }
            var properties = (Map<?, ?>) property(property(arguments[0], "getEndpoint"), "getProperties");
            return events.add(properties.get("color") + " " + property(arguments[0], "getType"));
        };
        framework
                .bundle("jobs")
                .getBundleContext()
                .registerService(
                        type.getName(),
                        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler),
                        FrameworkUtil.asDictionary(Map.of("endpoint.listener.scope", scope)));
        return events;
    }

    private static Object property(Object owner, String getter) throws Exception {
        return owner.getClass().getMethod(getter).invoke(owner);
    }

    /** The exported service. */
    public static final class Greeter implements Callable<String> {
        @Override
        public String call() {
            return "hello";
        }
    }
}
