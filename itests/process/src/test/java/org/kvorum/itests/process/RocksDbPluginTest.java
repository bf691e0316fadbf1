// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.process.backup.Utl;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.ShellClient;
import org.kvorum.itests.support.ShortLived;

/** The built plugin with the engine {@code rocksdb}, as an operator uses it. */
@Tag("full")
final class RocksDbPluginTest {
    private static final String BUNDLE = "org.kvorum.storage.rocksdb";

    @TempDir
    private Path directory;

    /** Copies the plugin to a new directory in the directory, and returns the flag for that directory. */
    static String install(Path directory) throws IOException {
        return MemberProcess.install("parts/" + BUNDLE, directory.resolve("plugins/rocksdb.jar"));
    }

    @Test
    void aMemberSwitchesToItAndBack() throws Exception {
        var plugins = install(directory);
        var temporary = privateDirectory(directory.resolve("tmp"));
        var variables = Map.of("KVORUM_JAVA_OPTS", ShortLived.JAVA_OPTIONS + " -Djava.io.tmpdir=" + temporary);
        try (var member = KvorumProcess.start(directory, variables, plugins, "--shell-socket")) {
            try (var shell = shell(member)) {
                shell.await("storage list", engines -> engines.contains("rocksdb"));
                assertThat(shell.run("put a 1 ; storage switch rocksdb ; put b 2"))
                        .containsPattern("engine +rocksdb");
            }
            member.kill();
            assertThat(temporary).isDirectoryNotContaining("glob:**rocksdb*");
            assertOnlyJsonWithoutErrors(member);

            var hash = List.of("hashkv", member.dataDirectory().toString());
            assertThat(Utl.run(Map.of(), hash).failure()).contains("rocksdb", "--plugins-dir");
            Utl.run(Map.of(), List.of(hash.get(0), hash.get(1), plugins)).success();

            member.restart();
            try (var shell = shell(member)) {
                // Each new class loader loads the native library again.
                for (var value : List.of("3", "4")) {
                    assertThat(shell.run("update " + BUNDLE + " ; refresh " + BUNDLE))
                            .contains("refreshed");
                    shell.await("put c " + value, "OK\n"::equals);
                }
                assertThat(shell.run("storage switch bbolt")).containsPattern("engine +bbolt");
                assertThat(shell.run("get a ; get b ; get c")).isEqualTo("a\n1\nb\n2\nc\n4\n");
            }
            assertThat(member.dataDirectory().resolve("member/kvorum")).isDirectoryNotContaining("glob:**rocksdb*");
            assertThat(member.terminate()).isEqualTo(143);
            assertOnlyJsonWithoutErrors(member);
        }
    }

    @Test
    void aLibraryThatCannotBeLoadedIsExplained() throws Exception {
        var plugins = install(directory);
        try (var member = KvorumProcess.start(directory, plugins, "--storage-engine=rocksdb")) {
            member.terminate();
            var hash = List.of("hashkv", member.dataDirectory().toString(), plugins);

            assertThat(Utl.run(Map.of("KVORUM_JAVA_OPTS", "-Dos.arch=s390x"), hash)
                            .failure())
                    .contains("has no native library for", "s390x");
            assertThat(Utl.run(Map.of("KVORUM_JAVA_OPTS", "-Djava.io.tmpdir=/dev/null"), hash)
                            .failure())
                    .contains("cannot load the native library", "noexec", "-Djava.io.tmpdir=DIRECTORY");
        }
    }

    private static Path privateDirectory(Path path) throws IOException {
        return Files.setPosixFilePermissions(Files.createDirectory(path), PosixFilePermissions.fromString("rwx------"));
    }

    private static ShellClient shell(KvorumProcess member) throws IOException, InterruptedException {
        return new ShellClient(member.dataDirectory());
    }

    private static void assertOnlyJsonWithoutErrors(KvorumProcess member) {
        assertThat(member.log())
                .allMatch(line -> JsonParser.parseString(line).isJsonObject())
                .noneMatch(line -> line.contains("\"level\":\"error\""));
    }
}
