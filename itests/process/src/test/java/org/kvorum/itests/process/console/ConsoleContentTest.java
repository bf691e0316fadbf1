// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.cluster.KvorumCluster.await;
import static org.kvorum.itests.process.cluster.KvorumCluster.get;
import static org.kvorum.itests.process.console.ConsoleUser.decoded;
import static org.kvorum.itests.process.console.ConsoleUser.encoded;
import static org.kvorum.itests.process.console.ConsoleUser.fields;
import static org.kvorum.itests.process.console.ConsoleUser.objects;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.process.backup.Utl;
import org.kvorum.itests.process.cluster.ClusterMember;
import org.kvorum.itests.process.cluster.KvorumCluster;
import org.kvorum.itests.support.ShortLived;

/**
 * The keys, leases, backups and settings in the console of a follower, compared with what other clients get. The tests
 * share a cluster, and each has its own prefix.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
final class ConsoleContentTest {
    private static final int PUTS_PER_REQUEST = 100;

    private Path directory;
    private KvorumCluster cluster;
    private ClusterMember follower;
    private Client client;
    private ConsoleUser root;

    /** She has the permissions that the tests have given her. */
    private ConsoleUser eve;

    @BeforeAll
    void start(@TempDir Path dir) throws Exception {
        directory = dir;
        Files.createDirectories(dir.resolve("backup"));
        cluster = KvorumCluster.prepare(
                dir,
                2,
                "--bcrypt-cost=4",
                "--auth-token-ttl=3000",
                "--backup-to=" + target(),
                "--plugins-dir=" + Files.createDirectories(dir.resolve("plugins")));
        var options = Map.of("KVORUM_JAVA_OPTS", ShortLived.JAVA_OPTIONS + " -Xmx512m");
        cluster.members().forEach(member -> member.process().setVariables(options));
        cluster.startAll();
        cluster.awaitHealthy();
        follower = cluster.anyBut(cluster.awaitLeader());
        var auth = follower.client().getAuthClient();
        for (var name : List.of(bytes("root"), bytes("eve"))) {
            get(auth.userAdd(name, name));
            get(auth.roleAdd(name));
            get(auth.userGrantRole(name, name));
        }
        get(auth.authEnable());
        client = Client.builder()
                .endpoints(follower.clientUrl())
                .user(bytes("root"))
                .password(bytes("root"))
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        root = ConsoleUser.login(follower.clientUrl(), "root");
        eve = ConsoleUser.login(follower.clientUrl(), "eve");
    }

    @AfterAll
    void stop() {
        try {
            client.close();
        } finally {
            cluster.close();
        }
    }

    private String target() {
        return "file://" + directory.resolve("backup");
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    /** Returns the revision. */
    private long put(String key, String value, long lease) throws Exception {
        var option = PutOption.builder().withLeaseId(lease).build();
        return get(client.getKVClient().put(bytes(key), bytes(value), option))
                .getHeader()
                .getRevision();
    }

    private void putAll(Stream<String> keys, long lease) throws Exception {
        var option = PutOption.builder().withLeaseId(lease).build();
        var puts = keys.map(key -> Op.put(bytes(key), bytes("value"), option)).toArray(Op[]::new);
        for (int from = 0; from < puts.length; from += PUTS_PER_REQUEST) {
            var part = Arrays.copyOfRange(puts, from, Math.min(puts.length, from + PUTS_PER_REQUEST));
            get(client.getKVClient().txn().Then(part).commit());
        }
    }

    /** Returns the revision. */
    private long deleteAll(String prefix) throws Exception {
        var option = DeleteOption.builder().isPrefix(true).build();
        return get(client.getKVClient().delete(bytes(prefix), option))
                .getHeader()
                .getRevision();
    }

    private List<KeyValue> pairs(String prefix) throws Exception {
        return get(client.getKVClient()
                        .get(bytes(prefix), GetOption.builder().isPrefix(true).build()))
                .getKvs();
    }

    private List<String> contents(String prefix) throws Exception {
        return pairs(prefix).stream()
                .map(pair -> pair.getKey() + "=" + pair.getValue())
                .toList();
    }

    private long grant(long seconds) throws Exception {
        return get(client.getLeaseClient().grant(seconds)).getID();
    }

    private void permit(String key, String end, Permission.Type type) throws Exception {
        get(client.getAuthClient().roleGrantPermission(bytes("eve"), bytes(key), bytes(end), type));
    }

    private static List<String> names(List<JsonObject> entries) {
        return entries.stream()
                .map(entry -> entry.has("key")
                        ? decoded(entry.get("key"))
                        : decoded(entry.get("prefix")) + " " + entry.get("keys"))
                .toList();
    }

    private static List<String> level(ConsoleUser user, String prefix) {
        return names(user.all("data/keys?prefix=" + encoded(prefix), "entries"));
    }

    @Test
    void theEntriesOfALevelAddUpToItsKeys() throws Exception {
        putAll(Stream.of("tree/a/", "tree/a/x", "tree/a/y/z", "tree/b/"), 0);
        putAll(IntStream.range(100, 350).mapToObj(i -> "tree/c" + i), 0);
        var pairs = pairs("tree/");
        // A short value is stored behind a tag and a length.
        long bytes = pairs.stream()
                .mapToLong(pair -> pair.getKey().size() + 2L + pair.getValue().size())
                .sum();

        var page = root.ask("data/keys?prefix=" + encoded("tree/"));
        assertThat(fields(page, "keys", "partly")).isEqualTo(pairs.size() + " -");
        assertThat(page.get("bytes").getAsLong()).isEqualTo(bytes);
        assertThat(level(root, "tree/"))
                .startsWith("tree/a/ 3", "tree/b/", "tree/c100")
                .endsWith("tree/c349")
                .doesNotHaveDuplicates()
                .hasSize(252);
        assertThat(level(root, "tree/a/")).containsExactly("tree/a/", "tree/a/x", "tree/a/y/ 1");
    }

    @Test
    void aLimitedUserSeesTheKeysOfHerRanges() throws Exception {
        putAll(
                Stream.of("part/a/1", "part/a/2", "part/b/1", "part/b/2", "part/c/1", "part/d/1", "part/e", "part/ee"),
                0);
        putAll(IntStream.range(100, 350).mapToObj(i -> "part/f/" + i), 0);
        permit("part/a/2", "part/b/2", Permission.Type.READ);
        permit("part/b/", "part/b/11", Permission.Type.READWRITE);
        permit("part/c/", "part/c0", Permission.Type.WRITE);
        permit("part/d", "part/e", Permission.Type.READ);
        permit("part/e", "", Permission.Type.READ);
        permit("part/f/110", "part/f/340", Permission.Type.READ);

        assertThat(level(eve, "")).contains("part/ 234");
        assertThat(level(eve, "part/")).containsExactly("part/a/ 1", "part/b/ 1", "part/d/ 1", "part/e", "part/f/ 230");
        assertThat(level(eve, "part/b/")).containsExactly("part/b/1");
        assertThat(level(eve, "part/f/")).hasSize(230).startsWith("part/f/110").endsWith("part/f/339");
        assertThat(fields(eve.ask("data/keys?prefix=" + encoded("part/")), "keys", "partly"))
                .isEqualTo("234 true");
        assertThat(fields(eve.ask("data/keys?prefix=" + encoded("part/c/")), "keys", "partly"))
                .isEqualTo("0 true");
        assertThat(fields(eve.ask("data/keys?prefix=" + encoded("part/d/")), "keys", "partly"))
                .isEqualTo("1 -");
        var outside = "data/keys?prefix=" + encoded("part/d/") + "&after=" + encoded("part/c/");
        assertThat(names(objects(eve.ask(outside), "entries"))).containsExactly("part/d/1");

        var search = "data/search?prefix=" + encoded("part/") + "&text=" + encoded("/2");
        assertThat(names(eve.all(search, "entries")))
                .hasSize(101)
                .contains("part/a/2")
                .doesNotContain("part/b/2");
        assertThat(fields(eve.ask("data/search?prefix=" + encoded("part/") + "&text=" + encoded("?")), "examined"))
                .isEqualTo("234");
    }

    @Test
    void theSearchFindsEachKeyOnce() throws Exception {
        long lease = grant(3000);
        putAll(IntStream.range(0, 1000).mapToObj(i -> "find/" + (i % 4 == 0 ? "Web-" : "db-") + i), lease);
        var expected = pairs("find/Web").stream()
                .map(pair ->
                        encoded(pair.getKey().toString()) + " " + pair.getModRevision() + " " + Long.toHexString(lease))
                .toList();
        assertThat(root.all("data/search?prefix=" + encoded("find/") + "&text=" + encoded("wEB"), "entries"))
                .map(entry -> fields(entry, "key", "revision", "lease"))
                .hasSize(250)
                .isEqualTo(expected);
        get(client.getLeaseClient().revoke(lease));
    }

    /** Returns a lease whose remaining time differs from its TTL, which is all that a follower knows. */
    private long agedLease() throws Exception {
        long lease = grant(3000);
        await("a lease to age", () -> Optional.of(remaining(lease)).filter(seconds -> seconds < 2999));
        return lease;
    }

    private long remaining(long lease) throws InterruptedException, ExecutionException, TimeoutException {
        return get(client.getLeaseClient().timeToLive(lease, LeaseOption.DEFAULT))
                .getTTL();
    }

    @Test
    void locksHaveTheirHolderFirstAndSayWhatIsMissing() throws Exception {
        long waiter = grant(3000);
        long holder = agedLease();
        long since = put("lock/a/" + Long.toHexString(holder), "first", holder);
        put("lock/a/" + Long.toHexString(waiter), "second", waiter);
        put("lock/b/" + Long.toHexString(holder), "", holder);
        put("lock/b/" + Long.toHexString(waiter), "", waiter);
        put("lock/none", "", holder);

        long before = remaining(holder);
        var reply = root.ask("data/locks");
        assertThat(fields(reply, "partly", "more")).isEqualTo("false false");
        var locks = objects(reply, "locks");
        assertThat(locks).map(lock -> decoded(lock.get("name"))).containsExactly("lock/a", "lock/b");
        assertThat(locks.get(0).get("remaining").getAsLong()).isBetween(remaining(holder), before);
        assertThat(objects(locks.get(0), "keys"))
                .map(key -> fields(key, "lease", "revision", "value"))
                .containsExactly(
                        Long.toHexString(holder) + " " + since + " " + encoded("first"),
                        Long.toHexString(waiter) + " " + (since + 1) + " " + encoded("second"));

        // With only the key of a waiting client, she would take it for the holder.
        permit("lock/b/" + Long.toHexString(waiter), "", Permission.Type.READ);
        assertThat(fields(eve.ask("data/locks"), "partly")).isEqualTo("true");
        assertThat(objects(eve.ask("data/locks"), "locks")).isEmpty();
        permit("lock/a/", "lock/a0", Permission.Type.READ);
        assertThat(objects(eve.ask("data/locks"), "locks"))
                .map(lock -> decoded(lock.get("name")))
                .containsExactly("lock/a");

        putAll(IntStream.range(100, 599).mapToObj(i -> "lock/c" + i + "/" + Long.toHexString(holder)), holder);
        var cut = root.ask("data/locks");
        assertThat(objects(cut, "locks")).hasSize(500).allMatch(lock -> lock.has("remaining"));
        assertThat(fields(cut, "more")).isEqualTo("true");
        get(client.getLeaseClient().revoke(holder));
        get(client.getLeaseClient().revoke(waiter));
    }

    @Test
    void leasesHaveTheTimesOfTheLeader() throws Exception {
        var grants = IntStream.range(0, 120)
                .mapToObj(i -> client.getLeaseClient().grant(2000))
                .toList();
        var ids = new ArrayList<Long>();
        for (var granted : grants) {
            ids.add(get(granted).getID());
        }
        long lease = agedLease();
        ids.add(lease);
        var id = Long.toHexString(lease);
        putAll(IntStream.range(100, 350).mapToObj(i -> "lease/" + (449 - i)), lease);

        long before = remaining(lease);
        var listed = root.all("data/leases?all", "leases");
        var one = root.ask("data/lease?id=" + id);
        assertThat(listed)
                .map(row -> fields(row, "id"))
                .isEqualTo(ids.stream().sorted().map(Long::toHexString).toList());
        assertThat(fields(root.ask("data/leases"), "total", "partly")).isEqualTo("121 false");
        var aged = listed.get(ids.stream().sorted().toList().indexOf(lease));
        assertThat(fields(aged, "ttl", "keys", "firstKey")).isEqualTo("3000 250 " + encoded("lease/100"));
        assertThat(aged.get("remaining").getAsLong()).isBetween(remaining(lease), before);
        assertThat(fields(one, "exists", "ttl", "count", "partly")).isEqualTo("true 3000 250 false");
        assertThat(one.get("remaining").getAsLong()).isBetween(remaining(lease), before);
        assertThat(one.getAsJsonArray("keys").asList())
                .map(ConsoleUser::decoded)
                .isEqualTo(IntStream.range(100, 300).mapToObj(i -> "lease/" + i).toList());

        assertThat(fields(eve.ask("data/leases"), "total", "partly")).isEqualTo("0 true");
        permit("lease/200", "lease/202", Permission.Type.READ);
        assertThat(eve.all("data/leases?all", "leases"))
                .map(row -> fields(row, "id", "keys", "firstKey"))
                .containsExactly(id + " 2 " + encoded("lease/200"));
        var hers = eve.ask("data/lease?id=" + id);
        assertThat(fields(hers, "count", "partly")).isEqualTo("2 true");
        assertThat(hers.getAsJsonArray("keys").asList())
                .map(ConsoleUser::decoded)
                .containsExactly("lease/200", "lease/201");

        for (var revoked : ids.stream().map(client.getLeaseClient()::revoke).toList()) {
            get(revoked);
        }
        assertThat(fields(root.ask("data/lease?id=" + id), "exists")).isEqualTo("false");
    }

    @Test
    void aRevisionHasTheTimeOfItsWrite() throws Exception {
        long before = System.currentTimeMillis();
        long revision = put("time", "", 0);
        long after = System.currentTimeMillis();
        var times = eve.ask("data/times?revisions=" + revision + "," + (revision + 1000))
                .getAsJsonObject("times");
        assertThat(times.keySet()).containsExactly(Long.toString(revision));
        assertThat(times.getAsJsonObject(Long.toString(revision)).get("to").getAsLong())
                .isBetween(before, after);
    }

    private static String counts(JsonObject undo) {
        return fields(undo, "restored", "reverted", "deleted", "skipped", "refused");
    }

    private static List<String> changes(JsonObject undo) {
        return objects(undo, "changes").stream()
                .map(change -> decoded(change.get("key")) + " " + fields(change, "action", "reason"))
                .toList();
    }

    private static String undo(String prefix, String rest) {
        return "action/undo?prefix=" + encoded(prefix) + "&" + rest;
    }

    private static String confirmed(String prefix, JsonObject preview) {
        return undo(prefix, "plan=" + fields(preview, "plan"));
    }

    @Test
    void anUndoWritesWhatItHasShownButNotOverALaterWrite() throws Exception {
        long lease = grant(3000);
        putAll(Stream.of("undo/changed", "undo/deleted", "undo/later", "undo/same"), 0);
        long good = put("undo/leased", "value", lease);
        long time = System.currentTimeMillis() + 1;
        await("the clock", () -> Optional.of(System.currentTimeMillis()).filter(now -> time < now));
        get(client.getLeaseClient().revoke(lease));
        deleteAll("undo/deleted");
        put("undo/changed", "wrong", 0);
        put("undo/later", "wrong", 0);
        put("undo/created", "wrong", 0);
        var corrupt = contents("undo/");

        var preview = root.ask(undo(
                "undo/",
                "zone=Asia/Tokyo&time="
                        + LocalDateTime.ofInstant(Instant.ofEpochMilli(time), ZoneId.of("Asia/Tokyo"))));
        assertThat(fields(preview, "revision", "source")).isEqualTo(good + " history");
        assertThat(counts(preview)).isEqualTo("1 2 1 1 -");
        assertThat(changes(preview))
                .containsExactly(
                        "undo/created delete -",
                        "undo/changed revert -",
                        "undo/deleted restore -",
                        "undo/later revert -",
                        "undo/leased skip its lease no longer exists");
        assertThat(contents("undo/")).isEqualTo(corrupt);

        put("undo/later", "newer", 0);
        put("undo/same", "newer", 0);
        get(client.getKVClient().compact(put("undo/unseen", "newer", 0)));
        var done = root.ask(confirmed("undo/", preview));
        assertThat(counts(done)).isEqualTo("1 1 1 2 -");
        assertThat(changes(done)).startsWith("undo/later skip it was modified concurrently");
        assertThat(contents("undo/"))
                .containsExactly(
                        "undo/changed=value",
                        "undo/deleted=value",
                        "undo/later=newer",
                        "undo/same=newer",
                        "undo/unseen=newer");
        assertThat(fields(root.ask(confirmed("undo/", preview)), "refused")).contains("Create a new one.");
    }

    @Test
    void anUndoHasThePermissionsOfItsCaller() throws Exception {
        long lease = grant(3000);
        put("foreign", "value", lease);
        put("hers/leased", "value", lease);
        long good = put("hers/plain", "value", 0);
        deleteAll("hers/");
        var request = undo("hers/", "revision=" + good);
        permit("hers/", "hers0", Permission.Type.WRITE);
        assertThat(eve.send(request).statusCode()).isEqualTo(403);
        permit("hers/", "hers0", Permission.Type.READ);
        assertThat(eve.send(request).statusCode()).isEqualTo(403);
        assertThat(eve.send(confirmed("hers/", root.ask(request))).statusCode()).isEqualTo(403);

        permit("hers/", "hers0", Permission.Type.READWRITE);
        var ofOthers = root.ask(undo("foreign", "revision=" + good));
        assertThat(fields(eve.ask(confirmed("hers/", ofOthers)), "refused")).contains("Create a new one.");
        // A put with a lease needs the permission for the other keys of that lease.
        var done = eve.ask(confirmed("hers/", eve.ask(request)));
        assertThat(counts(done)).isEqualTo("1 0 0 1 -");
        assertThat(changes(done).get(0)).startsWith("hers/leased skip permission denied");
        assertThat(contents("hers/")).containsExactly("hers/plain=value");
        get(client.getLeaseClient().revoke(lease));
    }

    @Test
    void anUndoThatCannotBeMadeSaysWhy() throws Exception {
        assertThat(fields(root.ask(undo("a", "revision=999999999")), "refused", "plan"))
                .isEqualTo("This revision does not exist yet. -");
        assertThat(fields(root.ask(undo("a", "time=" + Instant.now().plusSeconds(3600))), "refused"))
                .contains("is in the future");
        assertThat(fields(root.ask(undo("a", "time=1d")), "refused"))
                .contains("backup")
                .doesNotContain("etcdserver", "rpc error");
    }

    /** Small values first, so that a page of the large ones is too large. */
    @Test
    void anUndoReadsLargeValuesInSmallPages() throws Exception {
        putAll(IntStream.range(0, 16).mapToObj(i -> "large/a" + i), 0);
        long good = 0;
        for (int i = 0; i < 7; i++) {
            good = put("large/b" + i, "x".repeat(1 << 20), 0);
        }
        deleteAll("large/");
        assertThat(counts(root.ask(undo("large/", "revision=" + good)))).isEqualTo("23 0 0 0 -");
    }

    /** The plan of an undo may take 12 MiB of the heap of these members. */
    @Test
    void anUndoThatNeedsTooMuchMemoryNamesTheCommand() throws Exception {
        long before = put("huge", "", 0);
        for (int i = 0; i < 13; i++) {
            put("huge/" + i, "x".repeat(1 << 20), 0);
        }
        assertThat(fields(root.ask(undo("huge/", "revision=" + before)), "refused", "plan"))
                .endsWith("'kvorumctl undo --prefix PREFIX --to-revision " + before + "'. -");
        deleteAll("huge/");
    }

    private JsonObject awaitBackupOf(long revision) {
        return await(
                "the backup",
                () -> Optional.of(root.ask("data/backups"))
                        .filter(backups -> objects(backups, "timelines").stream()
                                .flatMap(timeline -> objects(timeline, "spans").stream())
                                .anyMatch(span ->
                                        revision <= span.get("lastRevision").getAsLong())));
    }

    private static String position(JsonElement listed) {
        var position = listed.getAsJsonObject();
        return Instant.parse(fields(position, "time")).toEpochMilli() + " " + fields(position, "revision");
    }

    @Test
    void theBackupReachesBeyondACompaction() throws Exception {
        awaitBackupOf(1);
        putAll(IntStream.range(100, 350).mapToObj(i -> "old/" + i), 0);
        var saved = contents("old/");
        long last = deleteAll("old/");
        get(client.getKVClient().compact(last));

        var backups = awaitBackupOf(last);
        assertThat(fields(backups, "target", "unreadable")).isEqualTo(target() + " -");
        assertThat(fields(backups.getAsJsonObject("history"), "firstRevision", "lastRevision"))
                .isEqualTo(last + " " + last);
        for (var member : cluster.members()) {
            var asked = ConsoleUser.login(member.clientUrl(), "root");
            await("the writer", () -> Optional.of(asked.ask("data/backups")).filter(state -> state.has("writer")));
        }
        var output = Utl.run(Map.of(), List.of("backup", "list", "--from", target(), "-w", "json"));
        var listed = JsonParser.parseString(output.success()).getAsJsonArray();
        var shown = objects(backups, "timelines");
        assertThat(shown).hasSameSizeAs(listed);
        var timeline = shown.get(shown.size() - 1);
        var source = listed.get(listed.size() - 1).getAsJsonObject();
        assertThat(fields(timeline, "id", "current")).isEqualTo(fields(source, "id") + " true");
        // The end of a span moves with entries that make no revision.
        assertThat(objects(timeline, "spans"))
                .map(span -> fields(span, "from", "firstRevision", "lastRevision"))
                .isEqualTo(objects(source, "spans").stream()
                        .map(span -> position(span.get("from")) + " " + fields(span.getAsJsonObject("to"), "revision"))
                        .toList());
        assertThat(objects(timeline, "snapshots"))
                .map(snapshot -> fields(snapshot, "time", "revision", "bytes"))
                .isEqualTo(objects(source, "snapshots").stream()
                        .map(snapshot -> position(snapshot.get("at")) + " " + fields(snapshot, "sizeBytes"))
                        .toList());
        var oldest = undo(
                "old/",
                "time="
                        + Instant.ofEpochMilli(
                                backups.getAsJsonObject("history").get("from").getAsLong()));
        assertThat(fields(root.ask(oldest), "revision", "source")).isEqualTo(last + " history");

        var preview = root.ask(undo("old/", "revision=" + (last - 1)));
        assertThat(fields(preview, "source", "restored")).isEqualTo("backup 250");
        assertThat(changes(preview)).hasSize(200);
        assertThat(counts(root.ask(confirmed("old/", preview)))).isEqualTo("250 0 0 0 -");
        assertThat(contents("old/")).isEqualTo(saved);
    }

    @Test
    void theBlobsOfASnapshotAreItsFile() throws Exception {
        long revision = put("snapshot", "", 0);
        var content = new ByteArrayOutputStream();
        for (var line : root.send("v3/maintenance/snapshot").body().lines().toList()) {
            var result = JsonParser.parseString(line).getAsJsonObject().getAsJsonObject("result");
            content.writeBytes(Base64.getDecoder().decode(fields(result, "blob")));
        }
        var file = Files.write(directory.resolve("snapshot.db"), content.toByteArray());
        // A restore checks the digest at the end.
        var restore = List.of("snapshot", "restore", file.toString(), "--data-dir", directory + "/restored");
        assertThat(Utl.run(Map.of(), restore).status()).isZero();
        assertThat(Utl.run(Map.of(), List.of("snapshot", "status", file.toString(), "-w", "json"))
                        .success())
                .contains("\"revision\":" + revision + ",");
    }

    @Test
    void thePlatformHasBundlesEnginesAndTheProblemsOfPlugins() throws Exception {
        Files.writeString(directory.resolve("plugins/broken.jar"), "no jar");
        var platform = await(
                "the plugin",
                () -> Optional.of(root.ask("data/platform"))
                        .filter(reply -> !objects(reply, "plugins").isEmpty()));
        assertThat(objects(platform, "plugins"))
                .map(plugin -> fields(plugin, "file", "state", "problem"))
                .singleElement()
                .asString()
                .startsWith("broken.jar failed not a readable jar");
        assertThat(objects(platform, "bundles"))
                .map(bundle -> fields(bundle, "name", "kind", "state"))
                .contains(
                        "org.kvorum.server member active",
                        "org.kvorum.backup member active",
                        "org.kvorum.console platform active",
                        "org.apache.felix.scr library active");
        var storage = platform.getAsJsonObject("storage");
        assertThat(fields(storage, "engine", "durable", "progress")).isEqualTo("bbolt true -");
        assertThat(storage.get("engines").toString()).isEqualTo("[\"bbolt\",\"memory\",\"xodus\"]");
        await("the size of the status", () -> {
            var status = get(client.getMaintenanceClient().statusMember(follower.clientUrl()));
            return Optional.of(root.ask("data/platform").getAsJsonObject("storage"))
                    .filter(now -> now.get("sizeBytes").getAsLong() == status.getDbSize());
        });
    }

    @Test
    void settingsAreThoseOfTheMember() {
        assertThat(objects(root.ask("data/settings"), "settings"))
                .map(setting -> fields(setting, "name", "value", "default", "changed", "group"))
                .contains(
                        "name " + follower.name() + " default true Member",
                        "auth-token-ttl 3000 300 true Auth",
                        "backup-snapshot-interval 1h0m0s 1h0m0s false Kvorum: continuous backup");
    }

    @ParameterizedTest
    @ValueSource(strings = {"data/backups", "data/platform", "data/settings", "data/users", "v3/maintenance/snapshot"})
    void onlyRootMaySeeThis(String path) throws Exception {
        assertThat(eve.send(path).statusCode()).isEqualTo(403);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "data/keys",
                "data/search",
                "action/logout",
                "data/locks",
                "data/leases",
                "data/lease?id=1",
                "data/times",
                "data/backups",
                "action/undo?prefix=YQ&revision=1"
            })
    void thisNeedsALogin(String path) throws Exception {
        for (var token : List.of("", "wrong.1")) {
            assertThat(new ConsoleUser(root.http(), root.url(), token)
                            .send(path)
                            .statusCode())
                    .isEqualTo(401);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "data/keys?prefix=*",
                "data/search?text=*",
                "data/search?after=a",
                "data/leases?after=xyz",
                "data/lease?id=-1",
                "data/times?revisions=1,,2",
                "data/times?revisions=0",
                "action/undo?revision=1",
                "action/undo?prefix=YQ",
                "action/undo?prefix=YQ&revision=-1",
                "action/undo?prefix=YQ&revision=1&time=1",
                "action/undo?prefix=YQ&time=noon"
            })
    void aMalformedRequestGetsASentence(String path) throws Exception {
        var response = root.send(path);
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).matches("[A-Z].*\\.\n");
    }
}
