// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.utl.Outcome.fails;
import static org.kvorum.utl.Outcome.succeeds;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.embed.KvorumServer;
import org.kvorum.itests.support.Internals;

class SnapshotTest {
    @TempDir
    Path directory;

    private Path snapshot;
    private Path data;

    @BeforeEach
    void save() throws IOException, NoSuchAlgorithmException {
        snapshot = directory.resolve("backup.db");
        data = directory.resolve("new");
        try (var server = KvorumServer.start(Members.in(directory.resolve("old")))) {
            Members.put(server, "key", "value");
            try (var source = Internals.call(KvorumMember.class, server, "member")
                    .maintenance()
                    .snapshot(Caller.process())
                    .join()) {
                var content = ByteBuffer.allocate((int) source.sizeBytes() + 32);
                while (content.position() < source.sizeBytes()) {
                    source.read(content);
                }
                var digest = MessageDigest.getInstance("SHA-256");
                digest.update(content.array(), 0, content.position());
                Files.write(snapshot, content.put(digest.digest()).array());
            }
        }
    }

    @Test
    void aMemberStartsOnTheRestoredSnapshotAtTheRaisedRevision() {
        succeeds("snapshot", "restore", snapshot, "--data-dir", data, "--bump-revision=1000", "--mark-compacted");

        try (var server = KvorumServer.start(Members.in(data))) {
            assertThat(Members.get(server, "key")).isEqualTo("value");
            assertThat(Members.put(server, "next", "value")).isEqualTo(1003);
        }
        assertThat(fails(1, "hashkv", data, "--rev", 2)).contains("has been compacted");
        assertThat(fails(1, "snapshot", "restore", snapshot, "--data-dir", data))
                .contains("not empty");
    }

    @Test
    void eachRestoreOfOneMemberContinuesAboveAllEarlierRevisions() {
        long seen = 100;
        for (var name : List.of("first", "second")) {
            var restored = directory.resolve(name);
            succeeds("snapshot", "restore", snapshot, "--data-dir", restored);

            assertThat(fails(1, "hashkv", restored, "--rev", seen)).contains("has been compacted");
            try (var server = KvorumServer.start(Members.in(restored))) {
                assertThat(Members.get(server, "key")).isEqualTo("value");
                seen = Members.put(server, "next", "value");
            }
        }
    }

    @Test
    void oldClusterWithTheSameFlagsHasAnotherId() {
        var bumped = Outcome.of("snapshot", "restore", snapshot, "--data-dir", data);
        var asEtcdutl = Outcome.of(
                "snapshot", "restore", snapshot, "--data-dir", directory.resolve("same"), "--bump-revision=0");

        assertThat(clusterId(asEtcdutl)).isEqualTo("cdf818194e3a8c32").isNotEqualTo(clusterId(bumped));
    }

    @Test
    void bumpOfZeroKeepsTheRevision() {
        succeeds("snapshot", "restore", snapshot, "--data-dir", data, "--bump-revision=0");

        assertThat(revision(data)).isEqualTo(2);
    }

    @Test
    void severalMembersAgreeOnTheFirstBumpAndAskForTheSecond() throws IOException {
        var elsewhere = Files.copy(
                snapshot, Files.createDirectory(directory.resolve("host")).resolve("copy.db"));
        var first = List.of(
                restoreMember(snapshot, 1, "a1"), restoreMember(snapshot, 2, "a2"), restoreMember(elsewhere, 3, "a3"));
        assertThat(first).extracting(SnapshotTest::clusterId).containsOnly(clusterId(first.getFirst()));
        assertThat(List.of("a1", "a2", "a3"))
                .extracting(name -> revision(directory.resolve(name)))
                .containsOnly(1_000_000_002L);

        assertThat(restoreMember(snapshot, 3, "b3", "--initial-cluster-token=second")
                        .code())
                .isEqualTo(128);
        var refused = restoreMember(snapshot, 1, "b1");
        assertThat(refused.code()).isEqualTo(128);
        assertThat(directory.resolve("b1")).doesNotExist();

        var amount = find("--bump-revision (\\d+)", refused.errors());
        var second = restoreMember(snapshot, 1, "b1", "--bump-revision=" + amount);
        assertThat(revision(directory.resolve("b1"))).isGreaterThan(2_000_000_000);
        assertThat(clusterId(second))
                .isNotEqualTo(clusterId(first.getFirst()))
                .isEqualTo(clusterId(restoreMember(snapshot, 2, "b2", "--bump-revision=" + amount)));
    }

    @Test
    void severalMembersAskForTheBumpIfTheyCannotRecordIt() throws IOException {
        Files.createDirectory(directory.resolve(".kvorum-restores"));

        assertThat(restoreMember(snapshot, 1, "a1").errors()).contains("cannot read", "--bump-revision ");
        assertThat(Outcome.of("snapshot", "restore", snapshot, "--data-dir", data)
                        .errors())
                .contains("cannot read", "--bump-revision ");
        assertThat(restoreMember(snapshot, 1, "a1", "--bump-revision=5").code()).isZero();
    }

    @Test
    void oneMemberContinuesAboveARestoreThatIsAheadOfTheClock() {
        long ahead = 8_000_000_000_000_000L;
        assertThat(restoreMember(snapshot, 1, "a1", "--bump-revision=" + ahead).code())
                .isZero();

        succeeds("snapshot", "restore", snapshot, "--data-dir", data);

        assertThat(revision(data)).isGreaterThan(revision(directory.resolve("a1")));
    }

    private Outcome restoreMember(Path file, int number, String name, String... flags) {
        var words = new ArrayList<Object>(List.of("snapshot", "restore", file, "--data-dir", directory.resolve(name)));
        words.add("--name=m" + number);
        words.add("--initial-advertise-peer-urls=http://127.0.0.1:" + number);
        words.add("--initial-cluster=m1=http://127.0.0.1:1,m2=http://127.0.0.1:2,m3=http://127.0.0.1:3");
        words.addAll(List.of(flags));
        return Outcome.of(words.toArray());
    }

    private static String clusterId(Outcome restore) {
        return find("\"cluster-id\": \"(\\w+)", restore.errors());
    }

    private static long revision(Path data) {
        return Long.parseLong(find("\"revision\":(\\d+)", succeeds("snapshot", "status", data, "-w", "json")));
    }

    private static String find(String pattern, String text) {
        var matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as(text).isTrue();
        return matcher.group(1);
    }

    @Test
    void aRefusedRestoreLeavesNothing() throws IOException {
        assertThat(fails(128, "snapshot", "restore", snapshot, "--data-dir", data, "--mark-compacted=false"))
                .contains("unless --bump-revision is 0");
        assertThat(fails(1, "snapshot", "restore", snapshot, "--data-dir", data, "--name=unknown"))
                .contains("couldn't find local name");
        var content = Files.readAllBytes(snapshot);
        content[content.length - 1] ^= 1;
        Files.write(snapshot, content);
        assertThat(fails(1, "snapshot", "restore", snapshot, "--data-dir", data))
                .contains("expected sha256");
        Files.write(snapshot, Arrays.copyOf(content, 8192));
        assertThat(fails(1, "snapshot", "restore", snapshot, "--data-dir", data))
                .contains("missing hash");
        assertThat(fails(1, "snapshot", "restore", snapshot, "--data-dir", data, "--skip-hash-check"))
                .contains("is truncated");
        assertThat(data).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void statusFindsACorruptMetaPage(int page) throws IOException {
        var content = Files.readAllBytes(snapshot);
        content[page * 4096 + 16] ^= 1;
        Files.write(snapshot, content);

        assertThat(fails(1, "snapshot", "status", snapshot)).contains("page " + page + " is corrupt");
    }

    @Test
    void statusAndHashDoNotChangeTheFile() throws IOException {
        var content = Files.readAllBytes(snapshot);

        assertThat(succeeds("snapshot", "status", snapshot, "-w", "fields"))
                .contains("\"Revision\" : 2\n\"Keys\" : 1\n\"Size\" : " + (content.length - 32));
        assertThat(succeeds("hashkv", snapshot, "-w", "json")).endsWith("\"hashRevision\":2,\"compactRevision\":-1}\n");
        assertThat(snapshot).hasBinaryContent(content);
    }
}
