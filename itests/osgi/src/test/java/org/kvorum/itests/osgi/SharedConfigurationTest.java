// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.osgi.brought.configured.Consumers;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.Relay;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.condition.Condition;

/** Checks shared configuration by what the components of a client framework receive. */
@Tag("full")
final class SharedConfigurationTest {
    private static final String NEEDED =
            "org.kvorum.(api.client|bytes|client|command|concurrent|frames|text|tls|logging)"
                    + "|org.kvorum.(leader|sharedconfig)|slf4j.api|org.apache.felix.(scr|configadmin|cm.json|converter)"
                    + "|.*johnzon|org.osgi..*";
    private static final String CM = "org.osgi.service.cm.", OURS = "org.kvorum.sharedconfig";
    private static final List<String> PIDS = List.of("plain", "modifiable", "multi", "factory~one");

    private final Map<Object, List<Object>> received = new ConcurrentHashMap<>();
    private volatile CompletableFuture<Boolean> unblocked = CompletableFuture.completedFuture(true);

    private KvorumFramework member;
    private KvorumFramework framework;
    private EtcdClient keys;
    private Relay relay;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        member =
                KvorumFramework.start(Seat.at("127.0.0.1", directory, "member")).awaitReady();
        keys = new EtcdClient(member.seat().clientUrl());
        relay = new Relay(member.seat().clientUrl());
        var others =
                Distribution.bundles().stream().map(Distribution::symbolicName).filter(name -> !name.matches(NEEDED));
        framework = KvorumFramework.start(Seat.free(directory, "app"), others.toArray(String[]::new));
        BiConsumer<Object, Object> test = this::receive;
        framework.context().registerService(BiConsumer.class, test, FrameworkUtil.asDictionary(Map.of("test", true)));
        var bundles = new ArrayList<Bundle>();
        for (var jar : Distribution.platform()) {
            if (Distribution.symbolicName(jar).matches(NEEDED)) {
                bundles.add(framework.install(jar));
            }
        }
        bundles.add(framework.install(TestBundles.make(
                directory,
                "app",
                Map.of("Private-Package", Consumers.class.getPackageName(), "-dsannotations-options", "inherit"))));
        for (var bundle : bundles) {
            bundle.start();
        }
        update("org.kvorum.client~a", Map.of("endpoints", new String[] {relay.url()}));
        update(OURS + "~app", Map.of("prefix", "conf/", "pids", "app.*"));
    }

    @AfterEach
    void stop() throws Exception {
        unblocked.complete(true);
        for (var each : List.<AutoCloseable>of(framework, relay, keys, member)) {
            each.close();
        }
    }

    @Test
    void aRecreatedConfigurationReachesItsComponents() throws Exception {
        for (int i = 0; i < 6; i++) {
            putAndExpect("old" + i);
        }
        block();
        for (var pid : PIDS) {
            delete(pid);
            await("the deletion of " + pid, () -> stored(pid).isEmpty());
            put(pid, "new");
        }
        put("slow", "next");
        await("a later change", () -> stored("slow").containsValue("next"));
        unblocked.complete(true);
        expectAll("new");

        // The same by a local agent, while nothing can prevent it.
        for (int i = 0; i < 6; i++) {
            putAndExpect("more" + i);
        }
        block();
        framework.bundle(OURS).stop();
        for (var pid : PIDS) {
            var copy = stored(pid);
            call(configuration("app." + pid), "Configuration", "delete");
            update("app." + pid, copy);
        }
        unblocked.complete(true);
        framework.bundle(OURS).start();
        putAndExpect("repaired");
    }

    @Test
    void aTargetedPidIsReportedWithoutARepair() throws Exception {
        putAndExpect("shared");
        var before = stored("plain");
        update("app.plain|app", Map.of("value", "targeted"));
        await("a report", () -> problems().contains("not received by plain"));
        assertThat(stored("plain")).isEqualTo(before);
    }

    @Test
    void componentsRecoverFromFailuresAndRestarts() throws Exception {
        for (var pid : List.of("plain", "modifiable")) {
            put(pid, "throw");
            await("a report", () -> problems().contains("the activation of " + pid));
        }
        putAndExpect("good");
        for (var name : List.of("app", "org.apache.felix.scr", "org.apache.felix.configadmin", OURS)) {
            framework.bundle(name).stop();
            framework.bundle(name).start();
            expectAll("good");
            putAndExpect(name);
            putAndExpect("good");
        }

        var type = api("ManagedService");
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getDeclaringClass() == Object.class) {
                return method.invoke(this, arguments);
            }
            receive("managed", arguments[0] instanceof Dictionary<?, ?> given ? given.get("value") : "default");
            return null;
        };
        framework
                .bundle("app")
                .getBundleContext()
                .registerService(
                        type.getName(),
                        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler),
                        FrameworkUtil.asDictionary(Map.of("service.pid", "app.managed")));
        put("managed", "first");
        expect("managed", "first");
        block();
        put("managed", "block");
        await(
                "both reports",
                () -> problems().contains("@Activate") && problems().contains("ManagedService"));
        unblocked.complete(true);
        await("no problems", () -> problems().equals("[]") && isCurrent());
    }

    @Test
    void aSingletonGetsNoEditedOrStaleValue() throws Exception {
        put("singleton", "1");
        var leadership = lead();
        expect("singleton", "1");
        history("singleton").clear();
        put("singleton", "2");
        expect("singleton", "2");
        relay.cut();
        leadership.setProperties(leadership.getReference().getProperties());
        assertThat(isCurrent()).as("only a new leadership needs a quorum").isTrue();
        relay.heal();
        put("singleton", "3");
        expect("singleton", "3");
        assertThat(history("singleton")).doesNotContain("stopped");

        edit();
        await("a restart", () -> history("singleton").contains("stopped"));
        expect("singleton", "3");
        call(configuration("app.singleton"), "Configuration", "delete");
        expect("singleton", "3");
        framework.bundle(OURS).stop();
        edit();
        framework.bundle(OURS).start();
        expect("singleton", "3");
        assertThat(history("singleton")).doesNotContain("edited", "default");
        assertThat(stored("singleton"))
                .as("File Install can correct the file")
                .containsKey("felix.fileinstall.filename");

        // The leadership arrives before the change does.
        leadership.unregister();
        expect("singleton", "stopped");
        history("singleton").clear();
        relay.cut();
        put("singleton", "4");
        leadership = lead();
        relay.heal();
        expect("singleton", "4");
        assertThat(history("singleton")).containsOnly("4");

        leadership.unregister();
        update("org.kvorum.leader~jobs", Map.of());
        expect("singleton", "4");
        update("app.singleton", Map.of("value", "local"));
        await("a report", () -> problems().contains("app.singleton: a local configuration"));
        assertThat(history("singleton")).doesNotContain("local");
    }

    @Test
    void onlyEvidenceDeletesAConfiguration() throws Exception {
        putAndExpect("1");
        framework.bundle(OURS).stop();
        delete("plain");
        compact();
        delete("modifiable");
        framework.bundle(OURS).start();
        expect("modifiable", "stopped");
        assertThat(stored("plain")).isNotEmpty();
        await("a report", () -> problems().contains("app.plain: kept"));
        assertThat(isCurrent()).isFalse();
        put("plain", "1");
        delete("plain");
        expect("plain", "stopped");
        await("the condition", this::isCurrent);

        // The same flags give the same cluster ID.
        relay.cut();
        keys.close();
        member.close();
        Files.move(member.seat().dataDir(), member.seat().directory().resolve("lost"));
        member = KvorumFramework.start(member.seat()).awaitReady();
        keys = new EtcdClient(member.seat().clientUrl());
        for (int i = 0; i < 3; i++) {
            compact();
        }
        relay.heal();
        await("a report", () -> problems().contains("app.multi: kept"));
        expect("multi", "1");
        expect("factory", "1");
    }

    @Test
    void noComponentOrServiceShowsThePassword() throws Exception {
        var context = framework.context();
        update("org.kvorum.client~b", Map.of("name", "b", "endpoints", relay.url(), "user", "u", "password", "s3cret"));
        await("the client", () -> context.getAllServiceReferences(null, "(kvorum.client=b)") != null);
        var type = framework.bundle("org.apache.felix.scr").loadClass(ServiceComponentRuntime.class.getName());
        var scr = context.getService(context.getAllServiceReferences(type.getName(), null)[0]);
        var all = type.getMethod("getComponentDescriptionDTOs", Bundle[].class).invoke(scr, (Object) new Bundle[0]);
        for (var component : (Collection<?>) all) {
            assertThat(type.getMethod("getComponentConfigurationDTOs", component.getClass())
                            .invoke(scr, component))
                    .asString()
                    .doesNotContain("s3cret");
        }
        assertThat(context.getAllServiceReferences(null, "(password=*)")).isNull();
        call(configuration("org.kvorum.client~b"), "Configuration", "delete");
        await("no client", () -> context.getAllServiceReferences(null, "(kvorum.client=b)") == null);
    }

    @Test
    void aClientFollowsAPlainOrAFactoryConfiguration() throws Exception {
        var context = framework.context();
        for (var pid : List.of("org.kvorum.client", "org.kvorum.client~b")) {
            for (var name : List.of("old", "new")) {
                update(pid, Map.of("name", name, "endpoints", List.of(relay.url(), relay.url())));
                await(name, () -> context.getAllServiceReferences(null, "(kvorum.client=" + name + ")") != null);
            }
            assertThat(context.getAllServiceReferences(null, "(kvorum.client=old)"))
                    .isNull();
            call(configuration(pid), "Configuration", "delete");
            await("no client", () -> context.getAllServiceReferences(null, "(kvorum.client=new)") == null);
        }
    }

    private void receive(Object component, Object value) {
        history(component).add(value);
        if (value.equals("throw")) {
            throw new IllegalArgumentException("a failure for the test");
        } else if (value.equals("block")) {
            unblocked.join();
        }
    }

    private List<Object> history(Object component) {
        return received.computeIfAbsent(component, any -> new CopyOnWriteArrayList<>());
    }

    /** Blocks the thread that delivers configurations to components. */
    private void block() throws Exception {
        unblocked = new CompletableFuture<>();
        put("slow", "block");
        expect("slow", "block");
    }

    private ServiceRegistration<?> lead() {
        return framework
                .context()
                .registerService(
                        Condition.class,
                        Condition.INSTANCE,
                        FrameworkUtil.asDictionary(Map.of(Condition.CONDITION_ID, "kvorum.leader.jobs")));
    }

    private void edit() throws Exception {
        var properties = stored("singleton");
        properties.put("value", "edited");
        properties.put("felix.fileinstall.filename", "file:/app.singleton.cfg");
        update("app.singleton", properties);
    }

    private void put(String pid, String value) throws Exception {
        keys.put("conf/app." + pid, "{\"value\": \"" + value + "\"}");
    }

    private void delete(String pid) throws Exception {
        keys.jetcd().getKVClient().delete(EtcdClient.bytes("conf/app." + pid)).get();
    }

    private void compact() throws Exception {
        for (int i = 0; i < 10; i++) {
            keys.put("filler", "v");
        }
        var client = keys.jetcd().getKVClient();
        client.compact(client.get(EtcdClient.bytes("filler")).get().getHeader().getRevision())
                .get();
    }

    private void putAndExpect(String value) throws Exception {
        for (var pid : PIDS) {
            put(pid, value);
        }
        expectAll(value);
    }

    private void expectAll(String value) throws Exception {
        for (var pid : PIDS) {
            expect(pid.replace("~one", ""), value);
        }
    }

    private void expect(String component, String value) throws Exception {
        var values = history(component);
        await(
                component + " has " + value,
                () -> !values.isEmpty() && values.get(values.size() - 1).equals(value));
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        Await.every(20)
                .atMost(KvorumFramework.TIMEOUT)
                .until(() -> what + "; received: " + received + "; problems: " + problems(), condition);
    }

    private boolean isCurrent() throws Exception {
        return framework.context().getAllServiceReferences(null, "(osgi.condition.id=kvorum.sharedconfig.app)") != null;
    }

    private String problems() throws Exception {
        return StatusServices.call(framework.context(), "(kvorum.problems=sharedconfig/app)", "problems");
    }

    private Map<Object, Object> stored(String pid) throws Exception {
        var values = new HashMap<Object, Object>();
        try {
            if (admin("listConfigurations", "(service.pid=app." + pid + ")") instanceof Object[] found
                    && call(found[0], "Configuration", "getProperties") instanceof Dictionary<?, ?> properties) {
                values.putAll(FrameworkUtil.asMap(properties));
            }
        } catch (InvocationTargetException e) {
            assertThat(e).as("it was deleted meanwhile").hasCauseInstanceOf(IllegalStateException.class);
        }
        return values;
    }

    private void update(String pid, Map<?, ?> properties) throws Exception {
        api("Configuration")
                .getMethod("update", Dictionary.class)
                .invoke(configuration(pid), FrameworkUtil.asDictionary(properties));
    }

    private Object configuration(String pid) throws Exception {
        return admin(pid.contains("~") ? "getFactoryConfiguration" : "getConfiguration", (pid + "~?").split("~", -1));
    }

    private Object admin(String method, String... arguments) throws Exception {
        var reference = framework.context().getAllServiceReferences(CM + "ConfigurationAdmin", null)[0];
        return call(framework.context().getService(reference), "ConfigurationAdmin", method, arguments);
    }

    private Object call(Object target, String type, String method, String... arguments) throws Exception {
        var types = Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new);
        return api(type).getMethod(method, types).invoke(target, (Object[]) arguments);
    }

    private Class<?> api(String type) throws ClassNotFoundException {
        return framework.bundle("org.apache.felix.configadmin").loadClass(CM + type);
    }
}
