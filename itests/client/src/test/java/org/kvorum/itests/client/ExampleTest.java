// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.client.ClientContract.await;
import static org.kvorum.itests.client.RecipeContract.NUMBER;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Get;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** Two processes of examples/recipes work through a rolling restart of three members. */
@Tag("full")
@Execution(ExecutionMode.CONCURRENT)
final class ExampleTest {
    private static final String SOURCE = "../../examples/recipes/src/main/java/example/recipes/Worker.java";
    private static final Pattern REPORT = Pattern.compile("(\\d+) jobs: (\\d+) done, (\\d+) waiting");

    private final List<Server> members = new CopyOnWriteArrayList<>();
    private final List<Process> workers = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        workers.forEach(Process::destroyForcibly);
        members.forEach(Server::close);
    }

    @Test
    void onKvorum() throws Exception {
        run(false);
    }

    @Test
    @Needs(Program.ETCD)
    void onEtcd() throws Exception {
        run(true);
    }

    private void run(boolean etcd) throws Exception {
        startMembers(etcd);
        var endpoints = members.stream().map(Server::url).collect(Collectors.joining(","));
        try (var owner = ServerPerTest.builder(endpoints).connect()) {
            var client = owner.namespace("queue/");
            var keys = client.sync();
            // With a shorter pause, the jobs pile up on a busy machine, and take minutes at the end.
            keys.put("settings/pause-millis", 300, NUMBER);
            for (var name : List.of("a", "b")) {
                workers.add(ClientJvm.command(List.of(), directory, SOURCE, endpoints, name)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                directory.resolve("output").toFile()))
                        .start());
            }
            await(() -> number(client, "starts") == 2);

            for (var member : members) {
                awaitProgress(client);
                member.restart();
            }
            awaitProgress(client);
            await(() -> client.keyValue().get(Get.prefix("workers/")).join().count() == 2);
            keys.put("settings/pause-millis", 3_600_000, NUMBER);
            await(() -> number(client, "done") == number(client, "created"));
            for (var worker : workers) {
                worker.getOutputStream().close();
                assertThat(worker.waitFor()).isZero();
            }

            int created = number(client, "created");
            var waiting = keys.get(Get.prefix("jobs/")).entries().stream().mapToInt(job -> job.value(NUMBER));
            assertThat(number(client, "sum") + waiting.sum()).isEqualTo(created * (created + 1) / 2);
            assertThat(REPORT.matcher(Files.readString(directory.resolve("output")))
                            .results())
                    .isNotEmpty()
                    .allMatch(line -> Long.parseLong(line.group(1))
                            == Long.parseLong(line.group(2)) + Long.parseLong(line.group(3)));
        }
    }

    private void startMembers(boolean etcd) {
        var peers = IntStream.of(FreePorts.of(3))
                .mapToObj(port -> "http://127.0.0.1:" + port)
                .toList();
        var cluster = "m0=%s,m1=%s,m2=%s".formatted(peers.toArray());
        ServerPerTest.all(
                        3,
                        i -> CompletableFuture.runAsync(
                                () -> members.add(new Server(
                                        etcd,
                                        directory.resolve("m" + i),
                                        "http://127.0.0.1:PORT",
                                        "name",
                                        "m" + i,
                                        "listen-peer-urls",
                                        peers.get(i),
                                        "initial-advertise-peer-urls",
                                        peers.get(i),
                                        "initial-cluster",
                                        cluster,
                                        "heartbeat-interval",
                                        100,
                                        "election-timeout",
                                        1000)),
                                Thread::startVirtualThread))
                .join();
    }

    private static int number(Client client, String key) {
        return client.keyValue()
                .get(key)
                .join()
                .map(entry -> entry.value(NUMBER))
                .orElse(0);
    }

    private void awaitProgress(Client client) throws InterruptedException {
        int before = number(client, "created");
        await(() -> {
            assertThat(workers).allMatch(Process::isAlive);
            return number(client, "done") > before + 10;
        });
    }
}
