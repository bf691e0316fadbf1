// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/**
 * The example engine, built only from published artifacts, in distributions that do not contain it. The commands are
 * those of docs/extend/write-an-engine.md.
 */
@Tag("full")
class StorageEngineExampleTest {
    private static final String EXAMPLE = "examples/storage-engine";
    private static final int KEYS = 200;

    private static Checkout checkout = new Checkout(Path.of(""));
    private static Page page = new Page(List.of());

    @TempDir
    private Path directory;

    @BeforeAll
    static void build() throws IOException, InterruptedException {
        page = Page.of("write-an-engine.md", "shell");
        assertThat(page.blocks())
                .as("blocks of commands, each of which needs a test here")
                .hasSize(5);
        checkout = Checkout.named("engine");
        Directories.copy(
                Checkout.setting("root").resolve(EXAMPLE), checkout.directory().resolve(EXAMPLE));
        checkout.script("kvorum", "exec '" + distribution().resolve("bin/kvorum") + "' \"$@\"");
        // The running build has done what the first line does.
        assertThat(checkout.run(page.with("./mvnw").replaceFirst("./mvnw .*install.*\n", "")))
                .containsPattern("Tests run: [1-9][0-9]+, Failures: 0, Errors: 0, Skipped: 0");
    }

    @Test
    @Needs(Program.CURL)
    void theExampleStoresAKey() throws IOException, InterruptedException {
        try (var member = start(page.with("--plugins-dir").replace("journal.etcd", directory + "/journal"))) {
            var requests = page.with("curl")
                    .replace("journal.etcd", directory + "/journal")
                    .replace("http://localhost:2379", member.clientUrl());
            assertThat(checkout.run(requests)).contains("\"value\":\"YmFy\"", " journal\n");
        }
    }

    private Member start(String line) throws IOException, InterruptedException {
        return new Member(directory, checkout.shell("exec " + line)).awaitReady();
    }

    @Test
    void jarInTheDirectoryForPluginsKeepsTheStoreOfAMember() throws IOException, InterruptedException {
        Directories.copy(distribution(), checkout.directory().resolve("distro/target/kvorum"));
        checkout.run(page.with("cp "));
        try (var member = start(page.with("bin/kvorum"))) {
            for (int i = 0; i < KEYS; i++) {
                member.put("key" + i, "value" + i);
            }
            assertHasAll(member);
            assertThat(directory.resolve("data/member/kvorum/journal/journal")).isNotEmptyFile();
        }
        try (var again = start(page.with("bin/kvorum"))) {
            assertHasAll(again);
            again.put("after", "the kill");
        }
    }

    @Test
    void pluginsDirIsUsedAndABrokenJarIsSkipped() throws IOException, InterruptedException {
        var plugins = Files.createDirectory(directory.resolve("further"));
        Files.copy(
                checkout.directory().resolve(EXAMPLE + "/target/example.journal-1.0.0.jar"),
                plugins.resolve("engine.jar"));
        Files.writeString(plugins.resolve("broken.jar"), "this is no jar");
        var member = new Member(distribution(), directory, "--storage-engine=journal", "--plugins-dir=" + plugins);
        try (member) {
            member.awaitReady().put("key", "value");
            assertThat(member.get("key")).contains(Member.encoded("value"));
            assertThat(member.log())
                    .anyMatch(line -> line.contains("\"level\":\"warn\"") && line.contains("broken.jar"))
                    .noneMatch(line -> line.contains("\"level\":\"warn\"") && line.contains("engine.jar"));
        }
    }

    @Test
    void withoutTheJarTheMemberSaysWhereToPutIt() throws IOException, InterruptedException {
        try (var member = new Member(distribution(), directory, "--storage-engine=journal")) {
            member.awaitExit();
            assertThat(member.log())
                    .anyMatch(line -> line.contains("\"storage-engine\":\"journal\"")
                            && line.contains(distribution().resolve("plugins").toString()));
        }
    }

    private static void assertHasAll(Member member) throws IOException, InterruptedException {
        for (int i = 0; i < KEYS; i++) {
            assertThat(member.get("key" + i)).contains(Member.encoded("value" + i));
        }
    }

    private static Path distribution() {
        return Checkout.setting("distribution");
    }
}
