// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.kvorum.itests.process.cluster.KvorumCluster.await;
import static org.kvorum.itests.process.cluster.KvorumCluster.get;
import static org.kvorum.itests.process.console.PageClient.objects;
import static org.kvorum.itests.process.console.PageClient.texts;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.process.cluster.ClusterMember;
import org.kvorum.itests.process.cluster.KvorumCluster;
import org.kvorum.itests.support.MemberProcess;

/** The numbers, the verdict and the actions of the console, against their sources. The tests share one cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init")
@Tag("full")
final class ConsoleClusterTest {
    private static final long QUOTA = 2_000_000;
    private static final long INTERVAL_MILLIS = 10_000;

    private final HttpClient http = HttpClient.newHttpClient();
    private KvorumCluster cluster;
    private Map<String, Long> ids;
    private Path audit;
    private String token = "";

    @BeforeAll
    void start(@TempDir Path directory) {
        audit = directory.resolve("audit");
        // Only the tests may move the leadership.
        cluster = KvorumCluster.prepare(
                directory, 3, "--bcrypt-cost=4", "--quota-backend-bytes=" + QUOTA, "--leader-placement=false");
        for (var member : cluster.members()) {
            var flags = new ArrayList<>(member.process().flags());
            flags.add("--audit-log=" + audit + member.name());
            member.process().setFlags(flags);
        }
        cluster.startAll();
        cluster.awaitHealthy();
        ids = cluster.ids();
        // The console starts after its member, and then answers the others.
        cluster.members().forEach(ConsolePages::awaitConsole);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    @Order(1)
    void theVerdictIsThatOfTheDoctor() {
        // A link counts as down for a while after a late start or a pause of a member.
        var health = await("links that work", () -> {
            var found = awaitVerdictOfDoctor(follower(), 1);
            var links = texts(found, "links", "quality");
            boolean broken = links.contains("down") || links.contains("drops-large");
            return broken ? Optional.<JsonObject>empty() : Optional.of(found);
        });

        assertThat(texts(health, "members", "state")).containsExactly("healthy", "healthy", "healthy");
        assertThat(texts(health, "links", "quality")).hasSize(3).doesNotContain("down", "drops-large");
        assertThat(health.has("backup")).isFalse();
        assertThat(health.get("events").getAsJsonArray().toString()).doesNotContain("was added");
    }

    @Test
    @Order(2)
    void noOtherSiteAndNoUnauthenticatedClientCanAct() {
        var page = at(cluster.member(0));
        for (var path : List.of("/console/action/defragment", "/console/v3/maintenance/status")) {
            var refused = page.post(path, "{}", "Origin", "https://other.example");
            var allowed = page.post(path, "{}", "Origin", "https://other.example", "Kvorum-Console", "1");
            var proxied = page.post(path, "{}", "Kvorum-Console", "1", "X-Forwarded-For", "192.0.2.1");
            assertThat(List.of(refused, allowed, proxied))
                    .extracting(HttpResponse::statusCode)
                    .containsExactly(403, 200, 403);
            assertThat(allowed.headers().firstValue("Access-Control-Allow-Origin"))
                    .isEmpty();
        }

        // The member that the unauthenticated client names has no request with this ticket.
        var peerPort = new PageClient(
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
                cluster.member(0).unit().peerUrl(),
                "");
        var forged = "/kvorum/query/" + id(cluster.member(1)) + "/console.request/guess";
        assertThat(peerPort.post(forged, "{\"path\":\"data/settings\"}").statusCode())
                .isEqualTo(404);
    }

    @Test
    @Order(3)
    void everyActionWorksFromAFollower() {
        var leader = cluster.awaitLeader();
        var asking = cluster.anyBut(leader);
        var other = cluster.anyBut(leader, asking);
        var page = at(asking);

        assertThat(PageClient.json(page.act("defragment?member=" + id(other))).isEmpty())
                .isTrue();
        awaitAudit(other, "", "Defragment");

        PageClient.json(page.act("engine?name=memory&member=" + id(other)));
        assertThat(engineOf(page, other)).isEqualTo("memory");
        assertThat(engineOf(page, asking)).isNotEqualTo("memory");
        var refused = page.act("engine?name=paper&member=" + id(other));
        assertThat(refused.statusCode()).isEqualTo(409);
        assertThat(refused.body()).contains("paper");

        long before = System.currentTimeMillis();
        PageClient.json(page.act("lead?target=" + id(other)));
        assertThat(cluster.awaitLeader()).isSameAs(other);
        assertThat(awaitEvent(page, other.name() + " was elected leader", before))
                .hasSize(1);

        assertThat(page.data("slow?member=" + id(other)).keySet()).containsExactlyInAnyOrder("reachable", "requests");
        assertThat(page.data("slow?member=1").get("reachable").getAsBoolean()).isFalse();
        assertThat(page.act("defragment?member=1").body()).contains("no such member");
    }

    @Test
    @Order(4)
    void theRatesAreThoseOfEachMembersClients() throws Exception {
        var writer = cluster.member(0);
        var reader = cluster.member(1);
        var page = at(cluster.member(2));
        for (var member : List.of(writer, reader)) {
            awaitSample(page, member, 0);
        }
        var writes = writer.client().getKVClient();
        var reads = reader.client().getKVClient();
        var key = bytes("/secret/acme/a");
        for (int i = 0; i < 10; i++) {
            get(writes.delete(key));
            for (int j = 0; j < 2; j++) {
                get(writes.put(key, key));
                get(reads.txn().Then(Op.get(key, GetOption.DEFAULT)).commit());
            }
            for (int j = 0; j < 4; j++) {
                get(writes.txn().Then(Op.put(key, key, PutOption.DEFAULT)).commit());
                get(reads.get(key));
            }
        }
        long end = System.currentTimeMillis();
        var written = awaitSample(page, writer, end);
        var read = awaitSample(page, reader, end);

        // A sample may be taken late, so that its interval is not exactly ten seconds.
        var about = withinPercentage(30);
        assertThat(total(written, "deletes")).isCloseTo(10, about);
        assertThat(total(written, "puts")).isCloseTo(20, about);
        assertThat(total(written, "transactions")).isCloseTo(40, about);
        assertThat(total(read, "transactions")).isCloseTo(20, about);
        assertThat(total(read, "ranges")).isCloseTo(40, about);
        assertThat(total(read, "puts") + total(read, "deletes")).isZero();
        assertThat(numbers(written, "write p50")).isNotEmpty().allMatch(millis -> millis > 0);
        assertThat(numbers(read, "read p50")).isNotEmpty();
        assertThat(numbers(read, "write p50")).isEmpty();
        for (var series : List.of("WAL fsync p99", "backend commit p99", "apply p99", "memory", "heap", "open files")) {
            assertThat(numbers(written, series)).as(series).isNotEmpty().allMatch(value -> value > 0);
        }
        assertThat(numbers(written, "failed")).isNotEmpty();
        assertThat(numbers(written, "watches")).containsOnly(0.0);
        assertThat(read.getAsJsonArray("times")).allMatch(time -> time.getAsLong() % INTERVAL_MILLIS == 0);
    }

    @Test
    @Order(5)
    void theClusterIsAsItsMembersReportIt() throws Exception {
        var leader = cluster.awaitLeader();
        var page = at(follower());
        get(leader.client().getLeaseClient().grant(600));
        var kv = leader.client().getKVClient();
        int rounds = 0;
        while (rounds < 2) {
            var polled = CompletableFuture.supplyAsync(() ->
                    page.data("cluster?seen=" + page.data("cluster").get("tag").getAsString()));
            while (!polled.isDone()) {
                get(kv.put(bytes("load"), bytes("")));
            }
            var shown = shown(get(polled), leader);
            if (shown.has("behind")) {
                assertThat(shown.get("behind").getAsLong()).isZero();
                rounds++;
            }
        }
        long compacted = get(kv.put(bytes("load"), bytes(""))).getHeader().getRevision();
        long before = System.currentTimeMillis();
        get(kv.compact(compacted));
        assertThat(awaitEvent(page, "compacted up to revision " + compacted, before))
                .hasSize(1);

        for (var member : cluster.members()) {
            await("the sizes of " + member.name(), () -> {
                var status = KvorumCluster.status(member);
                return Optional.of(shown(page.data("cluster"), member))
                        .filter(shown -> shown.has("behind")
                                && shown.get("behind").getAsLong() == 0
                                && shown.get("size").getAsLong() == status.getDbSize()
                                && shown.get("sizeInUse").getAsLong() == status.getDbSizeInUse());
            });
        }
        var state = page.data("cluster");
        assertThat(texts(state, "members", "name")).containsExactly("m1", "m2", "m3");
        assertThat(texts(state, "members", "quota")).containsOnly(Long.toString(QUOTA));
        assertThat(state.get("leader").getAsString()).isEqualTo(id(leader));
        assertThat(Stream.of("term", "revision", "compacted", "keys", "leases")
                        .map(name -> state.get(name).getAsLong()))
                .containsExactly(KvorumCluster.status(leader).getRaftTerm(), compacted, compacted, 2L, 1L);
    }

    @Test
    @Order(6)
    void permissionsHoldOnEveryMember() throws Exception {
        var leader = cluster.awaitLeader();
        var asking = cluster.anyBut(leader);
        var other = cluster.anyBut(asking);
        // This is more than the doctor likes, so it names the largest prefixes.
        for (int i = 0; i < 17; i++) {
            get(other.client().getKVClient().put(bytes("/secret/acme/" + i), bytes("x".repeat(95_000))));
        }
        var anonymous = at(asking);
        anonymous.enableAuthentication();
        var eve = anonymous.as("eve", "eve");
        var root = anonymous.as("root", "root");
        token = root.token();

        var health = await(
                "the prefixes",
                () -> Optional.of(root.data("health"))
                        .filter(got -> got.toString().contains("/secret/")));
        assertThat(health.getAsJsonObject("space").get("limit").getAsString()).isEqualTo("quota");
        assertThat(texts(health, "members", "state")).containsOnly("healthy");
        assertThat(eve.data("health").toString()).contains("quota").doesNotContain("secret");
        assertThat(eve.data("history?member=" + id(other))
                        .getAsJsonObject("top")
                        .isEmpty())
                .isTrue();
        assertThat(root.data("history?member=" + id(other))
                        .getAsJsonObject("top")
                        .isEmpty())
                .isFalse();
        assertThat(eve.data("session").get("permissions"))
                .isEqualTo(JsonParser.parseString("[{key:YQ,end:'',read:true,write:false}]"));

        assertThat(anonymous.read("health").statusCode()).isEqualTo(401);
        assertThat(eve.read("slow?member=" + id(other)).statusCode()).isEqualTo(403);
        for (var action : List.of("defragment?member=", "engine?name=memory&member=", "lead?target=")) {
            assertThat(anonymous.act(action + id(other)).statusCode()).isEqualTo(401);
            assertThat(eve.act(action + id(other)).body()).startsWith("Permission denied");
        }
        PageClient.json(root.act("lead?target=" + id(asking)));
        awaitAudit(leader, "root", "Lead");
    }

    @Test
    @Order(7)
    void aLogoutEndsTheTokenOnEveryMember() {
        var eve = at(cluster.member(0)).as("eve", "eve");

        var response = PageClient.json(eve.act("logout"));

        assertThat(response.getAsJsonArray("remained")).isEmpty();
        for (var member : cluster.members()) {
            var there = new PageClient(http, member.clientUrl(), eve.token());
            assertThat(there.post("/v3/kv/range", "{\"key\":\"YQ==\"}").body()).contains("invalid auth token");
        }
    }

    @Test
    @Order(8)
    void membersThatAreGoneAreNamed() throws Exception {
        var asking = cluster.member(0);
        var page = at(asking);
        var first = cluster.member(1);
        first.process().freeze();
        assertThat(page.act("defragment?member=" + id(first)).body())
                .contains("m2 is unreachable, so nothing was done");
        first.kill();
        assertThat(PageClient.json(page.as("eve", "eve").act("logout")).get("remained"))
                .hasToString("[\"m2\"]");
        assertThat(page.data("history?member=" + id(first)).get("reachable").getAsBoolean())
                .isFalse();
        var degraded = awaitVerdictOfDoctor(asking, 0, "--user=root:root");
        assertThat(texts(degraded, "members", "state")).containsExactly("healthy", "down", "healthy");
        assertThat(texts(page.data("cluster"), "members", "reachable")).containsExactly("true", "false", "true");

        long before = System.currentTimeMillis();
        cluster.member(2).kill();
        await(
                "the lost majority",
                () -> Optional.of(page.data("health"))
                        .filter(health -> health.get("verdict").getAsString().equals("quorum-lost")));
        awaitEvent(page, "No leader (seen by m1)", before);
    }

    /** Waits until the console and {@code kvorumctl doctor} agree, and returns the response of the console. */
    private JsonObject awaitVerdictOfDoctor(ClusterMember member, int failuresTolerated, String... flags) {
        return await("the verdict of the doctor", () -> {
            var health = at(member).data("health");
            boolean agrees = health.get("failuresTolerated").getAsInt() == failuresTolerated
                    && verdict(health).equals(verdict(doctor(member, flags)));
            return Optional.of(health).filter(same -> agrees);
        });
    }

    private static List<Object> verdict(JsonObject json) {
        return List.of(
                json.get("verdict"),
                json.get("summary"),
                json.get("failuresTolerated"),
                texts(json, "members", "role"),
                texts(json, "members", "state"));
    }

    private static JsonObject doctor(ClusterMember member, String... flags) throws InterruptedException {
        var program = MemberProcess.program();
        var installed = program.resolveSibling("kvorumctl");
        var command = new ArrayList<>(List.of(
                (Files.exists(installed) ? installed : program.resolveSibling("distro/target/kvorum/bin/kvorumctl"))
                        .toString(),
                "--endpoints=" + member.clientUrl(),
                "--command-timeout=10s",
                "-w=json",
                "doctor"));
        command.addAll(List.of(flags));
        try {
            var process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            process.waitFor();
            return JsonParser.parseString(output).getAsJsonObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for events with a text, which must have happened since a time. */
    private static List<JsonObject> awaitEvent(PageClient page, String text, long since) {
        var events = await(
                text,
                () -> Optional.of(objects(page.data("health"), "events").stream()
                                .filter(event -> event.get("text").getAsString().contains(text)
                                        && event.get("time").getAsLong() >= since)
                                .toList())
                        .filter(found -> !found.isEmpty()));
        assertThat(events).allMatch(event -> event.get("time").getAsLong() <= System.currentTimeMillis());
        return events;
    }

    /** Returns the history of a member as soon as it has a sample after a time. */
    private JsonObject awaitSample(PageClient page, ClusterMember member, long after) {
        await("a sample", () -> {
            MemberProcess.pause(Duration.ofMillis(200));
            return Optional.of(page.data("history?after=" + after + "&member=" + id(member)))
                    .filter(got ->
                            got.has("times") && !got.getAsJsonArray("times").isEmpty());
        });
        return page.data("history?member=" + id(member));
    }

    private static List<Double> numbers(JsonObject history, String series) {
        return history.getAsJsonObject("values").getAsJsonArray(series).asList().stream()
                .filter(value -> !value.isJsonNull())
                .map(JsonElement::getAsDouble)
                .toList();
    }

    private static double total(JsonObject history, String series) {
        return numbers(history, series).stream()
                .mapToDouble(rate -> rate * INTERVAL_MILLIS / 1000)
                .sum();
    }

    private JsonObject shown(JsonObject state, ClusterMember member) {
        return objects(state, "members").get(texts(state, "members", "id").indexOf(id(member)));
    }

    private String engineOf(PageClient page, ClusterMember member) {
        return page.data("platform?member=" + id(member))
                .getAsJsonObject("storage")
                .get("engine")
                .getAsString();
    }

    /** Waits until a member has recorded an action with its user, and with the address of the browser. */
    private void awaitAudit(ClusterMember member, String user, String action) {
        await("the audit log", () -> {
            try {
                return Files.readAllLines(Path.of(audit + member.name())).stream()
                        .filter(line -> line.contains("kvorum.Console/" + action) && line.contains("\"remote\":\"127."))
                        .filter(line -> user.isEmpty() || line.contains("\"user\":\"" + user + "\""))
                        .findFirst();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private ClusterMember follower() {
        return cluster.anyBut(cluster.awaitLeader());
    }

    private PageClient at(ClusterMember member) {
        return new PageClient(http, member.clientUrl(), token);
    }

    private String id(ClusterMember member) {
        return Long.toHexString(Objects.requireNonNull(ids.get(member.name())));
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }
}
