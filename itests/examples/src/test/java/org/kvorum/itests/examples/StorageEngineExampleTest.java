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
@Needs(Program.BASH)
class StorageEngineExampleTest {
    private static final String EXAMPLE = "examples/storage-engine";
    private static final String JAR = EXAMPLE + "/target/example.journal-1.0.0.jar";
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
                .hasSize(6);
        checkout = Checkout.named("engine");
        Directories.copy(
                Checkout.setting("root").resolve(EXAMPLE), checkout.directory().resolve(EXAMPLE));
        checkout.script("kvorum", "exec '" + distribution().resolve("bin/kvorum") + "' \"$@\"");
        checkout.build(page.with("./mvnw") + page.with("cp "));
    }

    @Test
    void theExampleStoresAKey() throws IOException, InterruptedException {
        try (var member = start(page.with("--storage-engine"))) {
            assertThat(checkout.follow(page.with("storage list"), member.clientUrl()))
                    .isEqualTo(Page.of("write-an-engine.md", "text").with("in use"));
        }
    }

    @Test
    void existingDataMovesToTheEngineAndBack() throws IOException, InterruptedException {
        try (var first = start("./kvorum --data-dir default.etcd")) {
            first.put("greeting", "hello");
        }
        try (var member = start(page.with("./kvorum --data-dir default.etcd"))) {
            checkout.follow(page.with("storage switch"), member.clientUrl());
        }
    }

    private Member start(String line) throws IOException, InterruptedException {
        return new Member(directory, checkout.shell("exec " + line)).awaitReady();
    }

    @Test
    void jarInTheDirectoryForPluginsKeepsTheStoreOfAMember() throws IOException, InterruptedException {
        var home = Directories.copy(distribution(), checkout.directory().resolve("installed"));
        Files.copy(checkout.directory().resolve(JAR), home.resolve("plugins/engine.jar"));
        var command = "installed/bin/kvorum --storage-engine journal";
        try (var member = start(command)) {
            for (int i = 0; i < KEYS; i++) {
                member.put("key" + i, "value" + i);
            }
            assertHasAll(member);
            assertThat(directory.resolve("data/member/kvorum/journal/journal")).isNotEmptyFile();
        }
        try (var again = start(command)) {
            assertHasAll(again);
            again.put("after", "the kill");
        }
    }

    @Test
    void pluginsDirIsUsedAndABrokenJarIsSkipped() throws IOException, InterruptedException {
        var plugins = Files.createDirectory(directory.resolve("further"));
        Files.copy(checkout.directory().resolve(JAR), plugins.resolve("engine.jar"));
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
