// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.protobuf.Empty;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.Network;
import org.kvorum.proto.etcdserverpb.CompactionRequest;
import org.kvorum.proto.etcdserverpb.LeaseLeasesResponse;
import org.kvorum.proto.etcdserverpb.MemberAddRequest;
import org.kvorum.proto.etcdserverpb.MemberAddResponse;

/** The operations that are not one RPC: the console's requests, commands that read pages, and background tasks. */
final class Tasks {
    private static final Path CONSOLE =
            Path.of("../../bundles/edge/org.kvorum.console/src/main/java/org/kvorum/console/Console.java");
    /** For all routes of the console: the prefix of the data, a text that is not in it, and its lease. */
    private static final String QUERY = "?prefix=ay8%3D&text=YWJzZW50&id=1&revisions=2";

    private static final List<Consumers> ONE = List.of(Consumers.FAST);
    private static final List<Consumers> FOLLOWERS = List.of(Consumers.FAST, Consumers.SLOW);

    private Tasks() {}

    static List<Operation> all() throws IOException {
        var all = new ArrayList<Operation>();
        Pattern.compile("\"((data|action)/(\\w+))\"")
                .matcher(Files.readString(CONSOLE))
                .results()
                .forEach(route -> {
                    var path = "/console/" + route.group(1) + QUERY + "&revision=1";
                    var body = route.group(2).equals("action") ? "" : null;
                    all.add(new Operation("console/" + route.group(3), (fixture, consumers) -> {
                        int port = fixture.consolePort();
                        return consumers
                                .read(fixture, () -> new Http(port, path, body))
                                .summary();
                    }));
                });
        assertThat(all).as("the routes in " + CONSOLE).isNotEmpty();
        all.add(new Operation("console/undo.deletion", ONE, (fixture, unused) -> undoInConsole(fixture)));
        all.add(task(
                "ctl/diff",
                fixture -> fixture.ctl("diff", "1", "" + fixture.data().revision(), "--prefix", Data.PREFIX)));
        all.add(task(
                "ctl/history",
                fixture -> fixture.ctl("history", fixture.data().key(0).toStringUtf8())));
        all.add(task("ctl/undo", fixture -> {
            fixture.deleteAll();
            fixture.ctl(
                    "undo",
                    "--prefix",
                    Data.PREFIX,
                    "--to-revision",
                    "" + fixture.data().revision(),
                    "--yes");
        }));
        all.add(task("task/restart", fixture -> {
            fixture.rewrite();
            fixture.restart();
        }));
        all.add(task("task/compaction", Tasks::compact));
        all.add(task("task/backup", fixture -> {
            fixture.startBackup("--backup-verify-interval=1h");
            fixture.rewrite();
            fixture.awaitLine("verified the backup");
        }));
        for (var engine : Search.ENGINES) {
            all.add(task("task/switch." + engine, fixture -> switchEngine(fixture, engine)));
        }
        all.add(new Operation("task/expiry", ONE, (fixture, unused) -> expire(fixture)));
        all.add(new Operation("task/transfer", FOLLOWERS, (fixture, consumers) -> replicate(fixture, consumers, true)));
        all.add(new Operation(
                "task/catch-up", FOLLOWERS, (fixture, consumers) -> replicate(fixture, consumers, false)));
        return all;
    }

    @FunctionalInterface
    private interface Task {
        void run(Fixture fixture) throws Exception;
    }

    /** Returns an operation that must succeed, and after which the member has all keys. */
    private static Operation task(String name, Task task) {
        return new Operation(name, ONE, (fixture, unused) -> {
            task.run(fixture);
            assertThat(Fixture.count(fixture.port()))
                    .as("keys")
                    .isEqualTo(fixture.data().keys());
            return "done";
        });
    }

    private static String undoInConsole(Fixture fixture) throws Exception {
        fixture.deleteAll();
        var response =
                act(fixture, "undo" + QUERY + "&revision=" + fixture.data().revision());
        if (response.has("plan")) {
            response = act(
                    fixture, "undo" + QUERY + "&plan=" + response.get("plan").getAsString());
        }
        return response.has("refused") ? response.get("refused").getAsString() : "done";
    }

    private static JsonObject act(Fixture fixture, String action) throws Exception {
        try (var request = new Http(fixture.consolePort(), "/console/action/" + action, "")) {
            return request.json();
        }
    }

    private static void compact(Fixture fixture) throws IOException {
        fixture.rewrite();
        fixture.call(
                ApiMethod.COMPACT,
                CompactionRequest.newBuilder().setRevision(fixture.revision()).setPhysical(true));
        fixture.call(ApiMethod.DEFRAGMENT, Empty.newBuilder());
    }

    private static void switchEngine(Fixture fixture, String engine) throws Exception {
        if (!fixture.engine().equals(engine)) {
            try (var request = new Http(fixture.consolePort(), "/console/action/engine?name=" + engine, "")) {
                fixture.rewrite();
                request.awaitFirstByte();
            }
            fixture.await("the new engine", () -> fixture.engine().equals(engine));
        }
    }

    /** Moves the keys to leases that are not renewed. Their TTL must be long enough for that. */
    private static String expire(Fixture fixture) throws Exception {
        long first = 1L << 32;
        try (var client = new Grpc(fixture.port())) {
            int before = leases(fixture);
            fixture.data().grant(client, first, 60);
            fixture.data().write(client, first);
            MemberProcess.pause(Duration.ofSeconds(60));
            fixture.await("the expiry", () -> leases(fixture) == before);
        }
        return "done";
    }

    private static int leases(Fixture fixture) throws IOException {
        return LeaseLeasesResponse.parseFrom(fixture.call(ApiMethod.LEASE_LEASES, Empty.newBuilder()))
                .getLeasesCount();
    }

    /** Writes all data again while a new member receives its snapshot, or after that. */
    private static String replicate(Fixture fixture, Consumers consumers, boolean duringTransfer) throws Exception {
        int[] ports = FreePorts.of(3);
        var loopback = InetAddress.getLoopbackAddress();
        try (var network = new Network()) {
            network.listen("b", new InetSocketAddress(loopback, ports[2]), new InetSocketAddress(loopback, ports[1]));
            var added = MemberAddResponse.parseFrom(fixture.call(
                    ApiMethod.MEMBER_ADD,
                    MemberAddRequest.newBuilder()
                            .addPeerURLs(Fixture.url(ports[2]))
                            .setIsLearner(true)));
            network.introduce(added.getHeader().getMemberId(), "a");
            network.introduce(added.getMember().getID(), "b");
            if (duringTransfer && consumers == Consumers.SLOW) {
                network.delay("a", "b", Duration.ofMillis(20));
            }
            var learner = fixture.join(ports[0], ports[1], ports[2]);
            fixture.await("the new member", () -> Fixture.isReady(learner) || (duringTransfer && isReceiving(learner)));
            if (!duringTransfer && consumers == Consumers.SLOW) {
                learner.freeze();
            }
            fixture.rewrite();
            network.heal();
            learner.thaw();
            long revision = fixture.revision();
            fixture.await(
                    "the catch-up",
                    () -> Fixture.isReady(learner)
                            && Fixture.status(ports[0]).getHeader().getRevision() >= revision);
            assertThat(Fixture.count(ports[0]))
                    .as("keys")
                    .isEqualTo(fixture.data().keys());
        }
        return "done";
    }

    private static boolean isReceiving(MemberProcess member) {
        var files = member.logFile().resolveSibling("data/member/snap").toFile().list();
        return files != null && Arrays.stream(files).anyMatch(name -> name.startsWith("tmp"));
    }
}
