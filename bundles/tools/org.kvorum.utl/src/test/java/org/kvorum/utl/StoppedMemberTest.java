// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.utl.Outcome.fails;
import static org.kvorum.utl.Outcome.succeeds;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.embed.KvorumServer;

class StoppedMemberTest {
    @TempDir
    Path directory;

    private Path data() {
        return directory.resolve("data");
    }

    private void fill(String engine) {
        try (var server = KvorumServer.start(Members.in(data()).engine(engine))) {
            for (int i = 0; i < 40; i++) {
                Members.put(server, "large", "x".repeat(50_000));
            }
            server.client()
                    .keyValue()
                    .compact(Members.put(server, "key", "needle"), true)
                    .join();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"bbolt", "xodus", "memory"})
    @Tag("full")
    void everyCommandWorksWithEveryEngine(String engine) {
        fill(engine);
        var hash = succeeds("hashkv", data());
        assertThat(hash).endsWith(", 42, 42\n");

        assertThat(succeeds("check", "--data-dir", data()))
                .contains("log: ok", "store: ok: engine " + engine, "consistency: ok");
        assertThat(succeeds("snapshot", "status", data(), "-w", "json")).contains("\"revision\":42,\"totalKey\":2,");
        succeeds("defrag", "--data-dir", data());
        succeeds("migrate", "--data-dir", data(), "--target-version", "3.6");
        assertThat(succeeds("snapshot", "status", data())).endsWith(engine.equals("memory") ? "3.7.0\n" : "3.6.0\n");
        assertThat(succeeds("hashkv", data())).isEqualTo(hash);

        var copy = directory.resolve("copy");
        succeeds("snapshot", "restore", data(), "--data-dir", copy, "--bump-revision=0");
        assertThat(succeeds("hashkv", copy.resolve("member/snap/db"))).isEqualTo(hash);
        try (var server = KvorumServer.start(Members.in(data()).engine(engine))) {
            assertThat(Members.get(server, "key")).isEqualTo("needle");
        }
    }

    /** After a kill, the database is older than the WAL. */
    @Test
    void restoreIncludesTheWritesThatAreOnlyInTheWal() throws IOException {
        KvorumServer.start(Members.in(data())).close();
        var database = data().resolve("member/snap/db");
        var older = Files.readAllBytes(database);
        try (var server = KvorumServer.start(Members.in(data()))) {
            Members.put(server, "key", "acknowledged");
        }
        Files.write(database, older);
        var copy = directory.resolve("copy");

        succeeds("snapshot", "restore", data(), "--data-dir", copy);

        try (var server = KvorumServer.start(Members.in(copy))) {
            assertThat(Members.get(server, "key")).isEqualTo("acknowledged");
        }
        assertThat(database).hasBinaryContent(older);
    }

    @Test
    void defragMakesTheDatabaseSmaller() throws IOException {
        try (var server = KvorumServer.start(Members.in(data()))) {
            Members.put(server, "large", "x".repeat(1_000_000));
        }
        try (var server = KvorumServer.start(Members.in(data()))) {
            server.client()
                    .keyValue()
                    .compact(Members.put(server, "large", ""), true)
                    .join();
        }
        var database = data().resolve("member/snap/db");
        assertThat(Files.size(database)).isGreaterThan(1_000_000);

        succeeds("defrag", "--data-dir", data());

        assertThat(Files.size(database)).isLessThan(100_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"format version '2'", "storage version"})
    void aNewerDirectoryIsRefused(String reason) throws IOException {
        KvorumServer.start(Members.in(data())).close();
        var database = data().resolve("member/snap/db");
        if (reason.startsWith("format")) {
            Files.writeString(data().resolve("member/kvorum/format"), "2\n");
            assertThat(fails(1, "migrate", "--data-dir", data(), "--target-version", "3.6", "--force"))
                    .contains(reason);
            assertThat(fails(1, "hashkv", database)).contains(reason);
        } else {
            succeeds("migrate", "--data-dir", data(), "--target-version", "3.8", "--force");
        }
        var before = Files.readAllBytes(database);

        for (var words : List.of(
                List.of("defrag", "--data-dir", data()),
                List.of("check", "--data-dir", data()),
                List.of("hashkv", data()),
                List.of("snapshot", "status", data()),
                List.of("snapshot", "restore", data(), "--data-dir", directory.resolve("copy")))) {
            assertThat(fails(1, words.toArray())).contains(reason);
        }
        assertThatThrownBy(() -> KvorumServer.start(Members.in(data()))).hasMessageContaining(reason);

        assertThat(database).hasBinaryContent(before);
    }

    @Test
    void aDirectoryInUseIsRefused() {
        try (var server = KvorumServer.start(Members.in(data()))) {
            for (var words : List.of(
                    List.of("defrag", "--data-dir", data()),
                    List.of("check", "--data-dir", data()),
                    List.of("migrate", "--target-version", "3.6", "--data-dir", data()),
                    List.of("hashkv", data()),
                    List.of("snapshot", "status", data().resolve("member/snap/db")))) {
                assertThat(fails(
                                1,
                                Stream.concat(words.stream(), Stream.of("--timeout=1ms"))
                                        .toArray()))
                        .contains("the data directory is in use");
            }
            Members.put(server, "still", "serving");
        }
    }

    @ParameterizedTest
    @CsvSource({"member/snap/db, store, log", "member/wal/0000000000000000-0000000000000000.wal, log, store"})
    void checkNamesTheCorruptPartAndChangesNothing(String name, String corrupt, String whole) throws IOException {
        fill("bbolt");
        var file = data().resolve(name);
        var content = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).replace("needle", "noodle");
        Files.writeString(file, content, StandardCharsets.ISO_8859_1, StandardOpenOption.WRITE);

        var outcome = Outcome.of("check", "--data-dir", data());

        assertThat(outcome.code()).isOne();
        assertThat(outcome.output())
                .contains(corrupt + ": corrupt: ", file.getFileName().toString(), whole + ": ok");
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).equals(content))
                .isTrue();
    }

    @Test
    void checkFindsAMissingStoreAndOneOfAnotherHistory() throws IOException {
        fill("bbolt");
        var other = directory.resolve("other");
        KvorumServer.start(Members.in(other)).close();
        var database = data().resolve("member/snap/db");
        Files.delete(other.resolve("member/snap/db"));
        Files.move(database, other.resolve("member/snap/db"));

        assertThat(Outcome.of("check", "--data-dir", data()).output()).contains("store: corrupt: ", "is missing");
        assertThat(database).doesNotExist();
        assertThat(Outcome.of("check", "--data-dir", other, "-w", "json").output())
                .contains("{\"part\":\"consistency\",\"verdict\":\"corrupt\"");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "3 | 128 | wrong target version format",
                "3.4 | 128 | not supported. Minimal",
                "3.8 | 1 | version \"3.8.0\" is not supported",
                "4.0 | 1 | changing major storage version"
            })
    void migrateRefusesUnknownVersions(String version, int code, String text) {
        KvorumServer.start(Members.in(data())).close();
        assertThat(fails(code, "migrate", "--data-dir", data(), "--target-version", version))
                .contains(text);
    }
}
