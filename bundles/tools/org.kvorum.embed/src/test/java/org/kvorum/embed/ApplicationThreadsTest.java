// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Codec;
import org.kvorum.api.client.Delete;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.Leases;
import org.kvorum.api.client.LockRequest;
import org.kvorum.api.client.Locks;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.SyncClient;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.Watch;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.bytes.Bytes;
import org.kvorum.local.LocalServices;

/**
 * Calls every method of the server and of its client. No thread that runs code of the application may enter the engine,
 * or be one of the member. The WAL is opened and closed together with the engine.
 */
@Tag("full")
class ApplicationThreadsTest {
    private static final Duration TTL = Duration.ofMinutes(10);

    /** What callers and callbacks do. */
    enum Behavior {
        INTERRUPT,
        BLOCK,
        THROW,
        CANCEL
    }

    @TempDir
    Path directory;

    private final Map<Thread, String> applicationThreads = new ConcurrentHashMap<>();
    private final Set<String> violations = ConcurrentHashMap.newKeySet();
    private Behavior behavior = Behavior.THROW;
    private int names;

    @AfterEach
    void noThreadWasShared() {
        applicationThreads.forEach((thread, method) -> {
            if (RecordingEngine.CALLERS.containsKey(thread)) {
                violations.add(method + " shares a thread with " + RecordingEngine.CALLERS.get(thread));
            }
        });
        assertThat(RecordingEngine.CALLERS).isNotEmpty();
        RecordingEngine.CALLERS.clear();
        assertThat(new TreeSet<>(violations)).isEmpty();
    }

    private KvorumConfig config() {
        return KvorumConfig.in(directory.resolve(newName()))
                .engine("recording")
                .flag("unsafe-no-fsync", "true")
                .flag("backend-batch-limit", "1")
                .onFailure(failure -> violations.add("the member has failed: " + failure));
    }

    private String newName() {
        return "n" + names++;
    }

    @ParameterizedTest
    @EnumSource
    void allMethodsOfTheClient(Behavior chosen) throws Exception {
        behavior = chosen;
        try (var server = KvorumServer.start(config())) {
            var other = server.client();
            // Large enough to stay in the store until the result is converted.
            other.sync().put("data/large", "x".repeat(100_000));
            for (var client : List.of(server.client(), server.client().namespace("data/"))) {
                callAll(KvClient.class, client::keyValue, other);
                callAll(SyncClient.class, client::sync, other);
                callAll(Leases.class, client::leases, other);
                callAll(Locks.class, client::locks, other);
                callAll(Watch.class, client::watch, other);
                callAll(HeldLease.class, () -> client.leases().hold(TTL).join(), other);
                callAll(HeldLock.class, () -> client.locks().lock(newName()).join(), other);
                callAll(
                        Watch.Watching.class,
                        () -> client.watch().watch(WatchRequest.key("k"), (revision, events) -> {}),
                        other);
            }
            callAll(Client.class, server::client, other);
            // Futures may complete after their thread pool was closed.
            var closed = new LocalServices.Group();
            closed.close();
            try (var late = closed.newClient(server.member())) {
                callAll(KvClient.class, late::keyValue, other);
            }
        }
    }

    @Test
    void aClientForEachRequestCostsNoThread() throws InterruptedException {
        try (var server = KvorumServer.start(config())) {
            var threads = ConcurrentHashMap.<Thread>newKeySet();
            var done = new Semaphore(0);
            for (int i = 0; i < 400; i++) {
                var unused = server.client().keyValue().put("k", "v").whenComplete((result, failure) -> {
                    threads.add(Thread.currentThread());
                    done.release();
                });
                done.acquire();
            }
            assertThat(threads).hasSizeLessThan(100);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"INTERRUPT", "BLOCK"})
    void allMethodsOfTheServer(Behavior chosen) throws Exception {
        behavior = chosen;
        try (var running = KvorumServer.start(config())) {
            var client = running.client();
            for (var method : methods(KvorumServer.class)) {
                if (Set.of("close", "kill", "ready").contains(method.getName())) {
                    try (var own = KvorumServer.launch(config())) {
                        new Call(method).run(method.getName().equals("ready") ? own : own.awaitReady(), client);
                    }
                } else {
                    new Call(method).run(running, client);
                }
            }
        }
    }

    private static List<Method> methods(Class<?> type) {
        return Stream.of(type.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()))
                .sorted(Comparator.comparing(Method::toString))
                .toList();
    }

    private <T> void callAll(Class<T> type, Supplier<T> target, Client other) throws Exception {
        for (var method : methods(type)) {
            new Call(method).run(target.get(), other);
        }
    }

    /** One call, on a thread of its own. */
    private final class Call {
        private final Method method;
        private final String name;
        private final CompletableFuture<Boolean> reached = new CompletableFuture<>();
        private final CompletableFuture<Boolean> released = new CompletableFuture<>();

        Call(Method method) {
            this.method = method;
            this.name = method.getDeclaringClass().getSimpleName() + "." + method.getName();
        }

        void run(Object target, Client other) throws Exception {
            var arguments = new ArrayList<Object>();
            for (var type : method.getParameterTypes()) {
                arguments.add(argument(type, other));
            }
            var caller = new Thread(() -> invoke(target, arguments), "application");
            applicationThreads.put(caller, name);
            caller.start();
            try {
                reached.get(2, TimeUnit.MINUTES);
                var value = newName();
                other.sync().put("probe", value);
                assertThat(other.sync().get("probe").orElseThrow().text()).isEqualTo(value);
            } finally {
                released.complete(true);
            }
            caller.join();
        }

        private Object argument(Class<?> type, Client other) throws InterruptedException {
            var key = newName();
            long revision = other.sync()
                    .txn(Txn.when().then(Put.of(key, "v"), Put.of("data/" + key, "v")))
                    .revision();
            return switch (type.getSimpleName()) {
                case "String", "Object" -> key;
                case "Codec" -> Codec.<String>text(text -> text, text -> text);
                case "Consumer" -> (Consumer<Object>) _ -> callback();
                case "Bytes" -> Bytes.utf8(key);
                case "boolean" -> true;
                case "int" -> 10;
                case "long" ->
                    method.getDeclaringClass() == Leases.class
                            ? other.leases().grant(TTL).join().id()
                            : revision;
                case "Duration" -> TTL;
                case "Get" -> Get.prefix("").limit(20);
                case "Put" -> Put.of(key, "w").withPrevious();
                case "Delete" -> Delete.key(key).withPrevious();
                case "Txn" -> Txn.when().then(Get.key("large"), Get.key("data/large"));
                case "LockRequest" -> LockRequest.of(key);
                case "WatchRequest" -> WatchRequest.key(key).from(revision).withPrevious();
                case "WatchListener" -> (WatchListener) (changed, events) -> callback();
                case "CompletableFuture" -> other.keyValue().get(key);
                case "KvorumConfig" -> config();
                case "List" -> List.of(config());
                default -> throw new AssertionError("add an argument of " + type + " for " + name);
            };
        }

        private void invoke(Object target, List<Object> arguments) {
            if (behavior == Behavior.INTERRUPT) {
                Thread.currentThread().interrupt();
            }
            try {
                var result = method.invoke(target, arguments.toArray());
                if (Thread.interrupted() != (behavior == Behavior.INTERRUPT)) {
                    violations.add(name + " changes the interrupt status");
                }
                use(result);
            } catch (InvocationTargetException e) {
                var cause = e.getTargetException();
                if (cause instanceof InterruptedException || cause.getCause() instanceof InterruptedException) {
                    reached.complete(true);
                } else {
                    reached.completeExceptionally(cause);
                }
            } catch (IllegalAccessException | RuntimeException e) {
                reached.completeExceptionally(e);
            }
        }

        private void use(@Nullable Object result) {
            if (result instanceof CompletableFuture<?> future) {
                // These complete only when the server closes.
                boolean late = Set.of("lost", "ended").contains(method.getName());
                var unused = future.whenComplete((value, failure) -> {
                    if (failure != null && !late && !(failure instanceof CancellationException)) {
                        violations.add(name + " has failed: " + failure);
                    }
                    callback();
                });
                if (behavior == Behavior.CANCEL) {
                    future.cancel(true);
                }
                if (!late) {
                    return;
                }
            } else if (result instanceof Watch.Watching) {
                return;
            } else if (result instanceof Stream<?> entries) {
                entries.forEach(entry -> {});
            } else if (Modifier.isStatic(method.getModifiers())
                    && (result instanceof List<?> list ? list.get(0) : result) instanceof KvorumServer started) {
                started.close();
            }
            reached.complete(true);
        }

        private void callback() {
            var thread = Thread.currentThread();
            applicationThreads.put(thread, "a callback of " + name);
            boolean allowed =
                    thread.getName().matches("application|kvorum-(client-future|client-listener|client-loss|ready)");
            if (!allowed) {
                violations.add("a callback of " + name + " runs on " + thread.getName());
            }
            reached.complete(true);
            switch (allowed ? behavior : Behavior.CANCEL) {
                case INTERRUPT -> thread.interrupt();
                case BLOCK -> released.join();
                case THROW -> throw new AssertionError("thrown by the application");
                case CANCEL -> {}
            }
        }
    }
}
