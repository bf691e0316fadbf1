// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.BackupRange;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.cli.CommandFailure;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.embed.KvorumConfig;
import org.kvorum.embed.KvorumServer;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.Internals;

/** With a member of Kvorum, which also knows times. */
@Tag("full")
final class HistoryOfMemberTest extends HistoryContract {
    @SuppressWarnings("NullAway.Init")
    private KvorumServer server;

    @BeforeAll
    void start(@TempDir Path directory) {
        var config = config(directory);
        for (var limit : LIMITS.entrySet()) {
            config = config.flag(limit.getKey(), limit.getValue());
        }
        server = KvorumServer.start(config);
    }

    @AfterAll
    void stop() {
        server.close();
    }

    @Override
    String endpoint() {
        return server.clientEndpoint().getAuthority();
    }

    private static KvorumConfig config(Path directory) {
        return KvorumConfig.in(directory).engine("memory").flag("bcrypt-cost", "4");
    }

    private static Ctl ctl(KvorumServer server, Credentials user) {
        return new Ctl(server.clientEndpoint().getAuthority(), user);
    }

    @Test
    void aTimeBetweenAPutAndADeleteIsExact() throws Exception {
        var keys = server.client().keyValue();
        keys.put("t/a", "v").get();
        var time = Instant.now();
        keys.delete("t/a").get();

        assertThat(ctl().ok("undo --prefix t/ --yes --to " + time))
                .contains("Undone: 1 key.")
                .doesNotContain("is ambiguous");
        assertThat(ctl().ok("history t/a")).containsPattern("revision \\d+ at 2\\S+Z: deleted");
        assertThat(ctl().fails(1, "undo --prefix t/ --to 2001-01-01T00:00:00Z"))
                .contains("has no revision timestamp as old");
    }

    @Test
    void timesSurviveAStopAndAreIntervalsAfterACrash(@TempDir Path directory) throws Exception {
        Instant early;
        try (var first = KvorumServer.start(config(directory))) {
            ctl(first, Credentials.NONE).ok("put k 1");
            early = Instant.now();
            ctl(first, Credentials.NONE).ok("put k 2");
        }
        var file = directory.resolve("member/kvorum/times");
        var saved = Files.readAllBytes(file);
        Instant late;
        try (var second = KvorumServer.start(config(directory))) {
            var ctl = ctl(second, Credentials.NONE);
            assertThat(ctl.ok("undo --all-keys --dry-run --to " + early)).contains("back to revision 2 (written at ");
            ctl.ok("put k 3");
            late = Instant.now();
            ctl.ok("put k 4");
        }
        Files.write(file, saved);
        try (var third = KvorumServer.start(config(directory))) {
            var ctl = ctl(third, Credentials.NONE);
            assertThat(ctl.fails(1, "undo --all-keys --yes --to " + late))
                    .contains("the time is ambiguous: revisions 4 to 5", "'diff 3 5'");
            assertThat(ctl.fails(1, "undo --prefix untouched/ --to " + late))
                    .contains("has no record of", "use --to-revision 3");
            assertThat(ctl.ok("history k --rev 5")).startsWith("revision 5 between ");
        }
    }

    @Test
    void theBackupHasWhatIsCompacted(@TempDir Path directory) throws Exception {
        var config = config(directory.resolve("data"))
                .flag("backup-to", "file://" + directory.resolve("backup"))
                .flag("backup-log-interval", "20ms");
        Instant time;
        String state;
        try (var first = KvorumServer.start(config)) {
            var ctl = ctl(first, Credentials.NONE);
            awaitBackup(first);
            var puts = IntStream.range(0, 100).mapToObj(i -> "put k/" + i + " v\n");
            ctl.answering(() -> puts.collect(Collectors.joining("", "\n", "\n\n")))
                    .ok("txn");
            state = ctl.state("k/");
            // The backup has its times in milliseconds.
            Thread.sleep(3);
            time = Instant.now();
            ctl.ok("put k/0 changed", "del --prefix k/", "compaction 4");
            awaitBackup(first);

            assertThat(ctl.ok("diff 2 3 --brief")).endsWith("\nchanged k/0 (1 B -> 7 B)\n");
            assertThat(ctl.ok("undo --prefix k/ --dry-run --to " + time))
                    .contains("Revision 2 is compacted.", "To restore: 100.");
            assertThat(ctl.fails(10, "undo --prefix k/ --yes --to-revision 2 --unchanged-since 3"))
                    .as("the deletions since then are compacted")
                    .contains("not written: 100 keys");
            anotherTargetWaitsForTheLastPage(first);
        }
        Files.delete(directory.resolve("data/member/kvorum/times"));
        try (var second = KvorumServer.start(config)) {
            var ctl = ctl(second, Credentials.NONE);
            awaitBackup(second);

            assertThat(ctl.fails(1, "undo --prefix k/ --to 2001-01-01T00:00:00Z"))
                    .contains("cannot read the backup");
            assertThat(ctl.ok("undo --prefix k/ --yes --to " + time))
                    .contains("back to revision 2 (written by " + time + ")");
            assertThat(ctl.state("k/")).isEqualTo(state);
        }
    }

    private static void anotherTargetWaitsForTheLastPage(KvorumServer server) throws Exception {
        assertThat(page(server, 2, 1).get().more()).isTrue();
        var other = page(server, 3, 0);
        assertThat(page(server, 2, 1).get().more()).isTrue();
        assertThat(other).isNotDone();
        assertThat(page(server, 2, 0).get().more()).isFalse();
        assertThat(other.get().revision()).isEqualTo(3);
    }

    private static CompletableFuture<RangeResult.Rows> page(KvorumServer server, long revision, long limit) {
        var range = new BackupRange(KeyRange.prefix(Bytes.utf8("k/")), limit, new RecoveryTarget.Revision(revision));
        return member(server).keys().rangeBackup(range, Caller.process());
    }

    /** Waits until the backup has the current revision. */
    private static void awaitBackup(KvorumServer server) throws Exception {
        var keys = member(server).keys();
        var latest = new BackupRange(KeyRange.single(Bytes.utf8("k")), 1, new RecoveryTarget.Latest());
        Await.every(20)
                .until(() -> keys.rangeBackup(latest, Caller.process())
                        .handle((rows, failure) -> failure == null && rows.revision() == keys.revision())
                        .get());
    }

    @Test
    void aUserNeedsThePermissionsForTheKeysAndRootForTheBackup(@TempDir Path directory) {
        try (var own = KvorumServer.start(config(directory))) {
            ctl(own, Credentials.NONE)
                    .ok(
                            "put mine/a v",
                            "put read/a v",
                            "put secret/a v",
                            "user add root:root",
                            "user grant-role root root",
                            "user add eve:eve",
                            "role add r",
                            "role grant-permission r readwrite mine/ --prefix",
                            "role grant-permission r read read/ --prefix",
                            "user grant-role eve r",
                            "auth enable");
            var root = ctl(own, Credentials.of("root", "root"));
            var eve = ctl(own, Credentials.of("eve", "eve"));
            var time = Instant.now();
            root.ok("del a z");

            eve.ok("history read/a", "diff 4 --prefix read/", "undo --prefix mine/ --yes --to " + time);
            assertThat(eve.state("mine/")).isEqualTo("mine/a v");
            for (var line : List.of("history secret/a", "diff 4", "undo --prefix read/ --yes --to " + time)) {
                assertThat(eve.fails(1, line)).contains("permission denied");
            }

            root.ok("compaction 5");
            assertThat(eve.fails(1, "diff 4 --prefix read/")).contains("needs the root role", "available is 5");
            var readable = new BackupRange(KeyRange.prefix(Bytes.utf8("read/")), 0, new RecoveryTarget.Revision(4));
            var caller = Caller.user("eve", member(own).users().auth().revision(), "");
            assertThatThrownBy(() ->
                            member(own).keys().rangeBackup(readable, caller).get())
                    .hasMessageContaining("permission denied");
            assertThatThrownBy(() ->
                            member(own).keys().revisionTimes(Caller.unknown()).get())
                    .hasMessageContaining("user name is empty");

            var lease = " v --lease " + root.grant();
            root.ok("put mine/b" + lease, "put secret/b" + lease, "put mine/c v");
            long then = root.revision();
            root.ok("del --prefix mine/");
            assertThat(eve.fails(10, "undo --prefix mine/ --yes --to-revision " + then))
                    .contains("refused   mine/b (permission denied", "not written: 1 key");
            assertThat(eve.state("mine/")).isEqualTo("mine/a v mine/c v");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "undo --to-revision 1, --all-keys",
        "undo --prefix= --to-revision 1, --all-keys",
        "undo --prefix a --all-keys --to-revision 1, --all-keys",
        "undo --prefix a, either --to or --to-revision",
        "undo --prefix a --to 1m --to-revision 1, either --to or --to-revision",
        "undo --prefix a --to=, neither a time",
        "undo --prefix a --to 2999-01-01T00:00:00Z, is in the future",
        "undo --prefix a --to-revision 1 --unchanged-since 0, at least 1",
        "undo --prefix a --to-revision 0, at least 1",
        "undo --prefix a --to-revision 1 -w json, does not support -w",
        "diff 0, at least 1",
        "diff x, is not a revision",
        "history, KEY is missing"
    })
    void wrongArgumentsAreRefused(String line, String text) {
        assertThat(ctl().fails(CommandFailure.BAD_ARGUMENTS, line)).contains(text);
    }

    private static KvorumMember member(KvorumServer server) {
        return Internals.call(KvorumMember.class, server, "member");
    }
}
