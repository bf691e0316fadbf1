// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.utl.Outcome.fails;
import static org.kvorum.utl.Outcome.succeeds;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.command.AlarmRequest;
import org.kvorum.embed.KvorumServer;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.Internals;

class RestoreTest {
    @TempDir
    Path directory;

    private String target() {
        return "file://" + directory.resolve("backup");
    }

    /** Backs up the values 1 and 2 of a key, at the revisions 2 and 3, in the log after a snapshot. */
    private void backUp() throws InterruptedException {
        var config =
                Members.in(directory.resolve("old")).flag("backup-to", target()).flag("backup-log-interval", "100ms");
        try (var server = KvorumServer.start(config)) {
            awaitListed("snapshot: ");
            Members.put(server, "key", "1");
            Members.put(server, "key", "2");
            awaitListed("to revision 3 ");
        }
    }

    private void awaitListed(String text) throws InterruptedException {
        Await.every(20)
                .until(() -> Outcome.of("backup", "list", target()).output().contains(text));
    }

    @Test
    void restoresTheLatestStateAboveAllOldRevisions() throws InterruptedException {
        backUp();
        var data = directory.resolve("new");

        assertThat(succeeds("restore", "--from", target(), "--latest", "--data-dir", data, "--dry-run"))
                .contains("Recovery target: revision 3 at ", "the last write was ", "Dry run");
        assertThat(data).doesNotExist();
        assertThat(succeeds("restore", "--from", target(), "--latest", "--data-dir", data))
                .contains("Restored revision 3 at ", "Next: start the member");

        long seen;
        try (var server = KvorumServer.start(Members.in(data))) {
            assertThat(Members.get(server, "key")).isEqualTo("2");
            seen = Members.put(server, "key", "3");
            assertThat(seen).isGreaterThan(1_000_000_003);
        }
        // The backup has no trace of the first restore.
        succeeds("restore", "--from", target(), "--latest", "--data-dir", directory.resolve("again"));
        assertThat(fails(1, "hashkv", directory.resolve("again"), "--rev", seen))
                .contains("has been compacted");
        assertThat(fails(1, "restore", target(), "--latest", "--data-dir", data))
                .contains("is not empty");
    }

    @ParameterizedTest
    @ValueSource(strings = {"xodus", "memory"})
    void memberUsesItsConfiguredEngineAndNoOldAlarm(String engine) throws InterruptedException {
        var config =
                Members.in(directory.resolve("old")).flag("backup-to", target()).flag("backup-log-interval", "100ms");
        try (var server = KvorumServer.start(config)) {
            awaitListed("snapshot: ");
            Members.put(server, "key", "1");
            Internals.call(KvorumMember.class, server, "member")
                    .propose(new AlarmRequest(AlarmRequest.ACTIVATE, 7, AlarmRequest.NOSPACE), Caller.process())
                    .join();
        }
        var data = directory.resolve("new");

        assertThat(succeeds("restore", target(), "--latest", "--data-dir", data))
                .contains("Cleared alarm NOSPACE of member 7.");
        for (var value : List.of("1", "2")) {
            try (var server = KvorumServer.start(Members.in(data).flag("storage-engine", engine))) {
                assertThat(Members.get(server, "key")).isEqualTo(value);
                Members.put(server, "key", "2");
            }
            assertThat(data.resolve("member/kvorum/engine")).hasContent(engine);
            assertThat(data.resolve("member/snap/db")).doesNotExist();
        }
    }

    @Test
    void dryRunTestsTheKey() throws InterruptedException {
        var config = Members.in(directory.resolve("old"))
                .flag("backup-to", target())
                .flag("backup-recipients", "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p");
        try (var server = KvorumServer.start(config)) {
            Members.put(server, "key", "1");
            awaitListed("snapshot: ");
        }

        assertThat(fails(1, "restore", target(), "--latest", "--dry-run", "--data-dir", directory.resolve("new")))
                .contains("is encrypted");
    }

    @Test
    @Tag("full")
    void restoreGoesAroundASnapshotWithAnyCorruptByteInItsEncryptionHeader() throws Exception {
        // The example key of the age specification.
        var key = Files.writeString(directory.resolve("key"), "AGE-SECRET-KEY-1" + "GFPYYSJZ".repeat(6) + "GFPQ4EGAEX");
        var config = Members.in(directory.resolve("old"))
                .flag("backup-to", target())
                .flag("backup-log-interval", "50ms")
                .flag("backup-snapshot-interval", "100ms")
                .flag("backup-recipients", "age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj");
        try (var server = KvorumServer.start(config)) {
            awaitListed("snapshot: revision 1 ");
            Members.put(server, "key", "1");
            awaitListed("snapshot: revision 2 ");
        }
        var snapshots = objects(".db.zst.age");
        var newest = snapshots.get(snapshots.size() - 1);
        var intact = Files.readAllBytes(newest);

        for (int at = 0; at < 200; at++) {
            var corrupt = intact.clone();
            corrupt[at] ^= (byte) (1 << (at % 8));
            Files.write(newest, corrupt);

            assertThat(succeeds(
                            "restore",
                            target(),
                            "--latest",
                            "--identity-file",
                            key,
                            "--data-dir",
                            directory.resolve("new" + at),
                            "--dry-run=" + (at % 50 != 0)))
                    .contains("Recovery target: revision 2 ");
        }
    }

    private List<Path> objects(String ending) throws IOException {
        try (var files = Files.walk(directory.resolve("backup"))) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void listFailsUnlessTheBackupIsComplete() throws Exception {
        assertThat(fails(1, "backup", "list", target())).contains("does not exist", "mounted");
        Files.createDirectory(directory.resolve("backup"));
        assertThat(fails(1, "backup", "list", target())).contains("there is no backup");
        backUp();
        var config =
                Members.in(directory.resolve("old")).flag("backup-to", target()).flag("backup-log-interval", "100ms");
        try (var server = KvorumServer.start(config)) {
            awaitListed("to revision " + Members.put(server, "key", "3") + " ");
        }
        var chunk = objects(".log.zst").get(1);

        for (var lost : List.of(
                chunk,
                objects("/log").get(0),
                objects("/snapshots").get(0),
                chunk.resolve("../..").normalize())) {
            var away = Files.move(lost, directory.resolve("away"));
            assertThat(fails(1, "backup", "list", target())).contains("is incomplete");
            Files.move(away, lost);
            succeeds("backup", "list", target());
        }
    }

    @Test
    void restoresARevisionExactly() throws InterruptedException {
        backUp();
        var data = directory.resolve("new");

        succeeds("restore", target(), "--to-revision=2", "--bump-revision=0", "--data-dir", data);

        try (var server = KvorumServer.start(Members.in(data))) {
            assertThat(Members.get(server, "key")).isEqualTo("1");
            assertThat(Members.put(server, "key", "3")).isEqualTo(3);
        }
    }

    @Test
    void printsTheFlagsThatGiveOtherMembersTheSameState() throws InterruptedException {
        backUp();
        var both = List.of("restore", target(), "--initial-cluster=a=http://localhost:1,b=http://localhost:2");
        var first = new ArrayList<Object>(both);
        first.addAll(List.of("--latest", "--name=a", "--initial-advertise-peer-urls=http://localhost:1"));
        first.add("--data-dir=" + directory.resolve("a"));
        var printed = succeeds(first.toArray()).lines().filter(line -> line.startsWith("  --"));

        var second = new ArrayList<Object>(both);
        printed.forEach(line -> second.addAll(List.of(line.strip().split(" "))));
        assertThat(second).contains("--timeline", "--to-index");
        second.addAll(List.of("--name=b", "--initial-advertise-peer-urls=http://localhost:2"));
        second.add("--data-dir=" + directory.resolve("b"));
        succeeds(second.toArray());

        assertThat(succeeds("snapshot", "status", directory.resolve("b")))
                .isEqualTo(succeeds("snapshot", "status", directory.resolve("a")));
    }

    @Test
    void listsVerifiesAndExcludes() throws InterruptedException {
        backUp();
        var scratch = directory.resolve("scratch");

        assertThat(succeeds("backup", "list", "--from", target(), "-w", "table"))
                .contains("TO REVISION");
        assertThat(succeeds("backup", "verify", target(), "--scratch-dir", scratch))
                .contains("Backup verified");
        var snapshot =
                Pattern.compile("\"name\":\"([^\"]+)\"").matcher(succeeds("backup", "list", target(), "-w", "json"));
        assertThat(snapshot.find()).isTrue();
        succeeds("backup", "exclude", target(), snapshot.group(1));

        assertThat(Outcome.of("backup", "list", target()).output())
                .contains("excluded from restores", "recovery window: none");
        fails(1, "restore", target(), "--latest", "--data-dir", directory.resolve("new"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "restore --latest | --from URL is missing",
                "restore t | specify the recovery target",
                "restore t --latest --to 1m | specify the recovery target",
                "restore t --to noon | neither a time",
                "restore t --to-revision 0 | at least 1",
                "restore t --to 2999-01-01T00:00:00Z | is in the future",
                "restore t --latest --mark-compacted=false | unless --bump-revision is 0",
                "backup exclude --from t | SNAPSHOT is missing",
                "backup list --from t other | unexpected argument"
            })
    void refusesWrongArguments(String line, String text) {
        assertThat(fails(128, (Object[]) line.split(" "))).contains(text);
    }
}
