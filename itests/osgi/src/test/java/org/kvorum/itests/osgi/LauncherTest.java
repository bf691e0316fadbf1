// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.osgi.brought.singleton.Journal;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.ShortLived;

/** The program as users start it: with all bundles on one class path, or with a class loader for each. */
@Tag("full")
class LauncherTest {
    private static final String ENDPOINT = "org.kvorum.rpc.ClientEndpoints org.kvorum.rpc";

    @TempDir
    private Path directory;

    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void endProcesses() throws InterruptedException {
        for (var process : processes) {
            process.destroy();
            if (!process.waitFor(KvorumFramework.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void servesWithAClassLoaderForEachBundleAlsoFromAnotherDirectory() throws Exception {
        var home = homeWithUpdater();
        var seat = Seat.free(directory, "m");
        var process = start(home, seat, "-Dkvorum.isolated=true");
        try (var client = new EtcdClient(seat.clientUrl());
                var calls = new RawCalls(seat.clientUrl())) {
            assertThat(calls.call("test.Updater/Describe", ENDPOINT)).contains("BundleClassLoader");
            client.put("k", "v");
        }
        process.destroy();
        process.waitFor();

        // The cache of the framework still has the old locations.
        start(Files.move(home, directory.resolve("moved")), seat, "-Dkvorum.isolated=true");
        try (var client = new EtcdClient(seat.clientUrl())) {
            assertThat(client.value("k")).hasValue("v");
        }
    }

    @Test
    void bundleOfTheClassPathIsUpdatedWhileClientsWriteAndIsItselfAgainAtTheNextStart() throws Exception {
        var home = homeWithUpdater();
        var seat = Seat.free(directory, "m");
        var process = start(home, seat, "");
        String original;
        try (var client = new EtcdClient(seat.clientUrl());
                var calls = new RawCalls(seat.clientUrl());
                var writer = Writer.start(client, "w/")) {
            writer.awaitMore(10);
            original = calls.call("test.Updater/Describe", ENDPOINT);
            assertThat(original).contains("AppClassLoader").endsWith("false");
            long term = client.status(seat.clientUrl()).getRaftTerm();

            var newer = TestBundles.newer(directory, Distribution.bundle("org.kvorum.rpc"));
            calls.call("test.Updater/Update", "org.kvorum.rpc " + newer);
            assertThat(describedAs(calls, "true")).contains("BundleClassLoader");

            writer.awaitMore(10);
            var acknowledged = writer.end();
            assertThat(client.range("w/")).hasSizeGreaterThanOrEqualTo(acknowledged.size());
            assertThat(client.status(seat.clientUrl()).getRaftTerm()).isEqualTo(term);
        }
        process.destroy();
        assertThat(process.waitFor(KvorumFramework.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();

        start(home, seat, "");
        try (var client = new EtcdClient(seat.clientUrl());
                var calls = new RawCalls(seat.clientUrl())) {
            assertThat(calls.call("test.Updater/Describe", ENDPOINT)).isEqualTo(original);
            assertThat(client.value("w/0")).hasValue("value");
        }
    }

    @Test
    void noPluginStartsBeforeItsConfiguration() throws Exception {
        var conf = Files.createDirectories(directory.resolve("conf"));
        var plugins = Files.createDirectories(directory.resolve("plugins"));
        var seat =
                Seat.free(directory, "m").with("config-dir", conf.toString()).with("plugins-dir", plugins.toString());
        var journal = Path.of(seat.dataDir() + ".journal");
        var jar = TestBundles.makeOf(directory, "journal", Journal.class);
        var target = "(osgi.condition.id=kvorum.leader.jobs)";
        Files.writeString(conf.resolve("org.kvorum.leader-jobs.cfg"), "ttl=10s");
        Files.writeString(conf.resolve("journal.cfg"), "osgi.ds.satisfying.condition.target=" + target);
        Files.copy(jar, plugins.resolve("first.jar"));
        var process = start(Distribution.home(), seat, "");
        assertThat(awaitLines(journal)).containsOnly(target);
        process.destroy();
        process.waitFor();

        // The file is newer than the stored configuration.
        Files.delete(journal);
        Files.writeString(conf.resolve("journal.cfg"), "osgi.ds.satisfying.condition.target=(osgi.condition.id=t*)");
        process = start(Distribution.home(), seat, "-Dkvorum.isolated=true");
        assertThat(awaitLines(journal)).containsOnly("(osgi.condition.id=t*)");
        process.destroy();
        process.waitFor();

        // The directory is an empty mount point.
        Files.delete(journal);
        Files.delete(conf.resolve("journal.cfg"));
        Files.delete(conf.resolve("org.kvorum.leader-jobs.cfg"));
        process = start(Distribution.home(), seat, "");
        assertThat(awaitLines(journal)).containsOnly("(osgi.condition.id=t*)");
        process.destroy();
        process.waitFor();

        // The file is deleted while the process is stopped.
        Files.delete(journal);
        Files.createFile(conf.resolve("README"));
        start(Distribution.home(), seat, "");
        assertThat(awaitLines(journal)).containsOnly("(osgi.condition.id=true)");
    }

    private static List<String> awaitLines(Path file) throws Exception {
        Await.every(20)
                .atMost(KvorumFramework.TIMEOUT)
                .until("lines in " + file, () -> file.toFile().length() > 0);
        return Files.readAllLines(file);
    }

    /** Repeats the call until the response ends with this text, because calls may fail while the endpoint restarts. */
    private static String describedAs(RawCalls calls, String ending) {
        return Await.every(50)
                .atMost(KvorumFramework.TIMEOUT)
                .ignoring(io.grpc.StatusRuntimeException.class::isInstance)
                .until(
                        () -> ending,
                        () -> calls.call("test.Updater/Describe", ENDPOINT),
                        last -> last.endsWith(ending));
    }

    /** Returns a copy of the distribution with one more bundle. */
    private Path homeWithUpdater() throws Exception {
        var home = directory.resolve("home");
        copy(Distribution.home(), home);
        TestBundles.make(home.resolve("bundle"), "test.updater", "updater");
        return home;
    }

    /** Does not enter the cache, which other tests change meanwhile. */
    private static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to, java.nio.file.StandardCopyOption.COPY_ATTRIBUTES);
        if (Files.isDirectory(from)) {
            try (var files = Files.list(from)) {
                for (var file : files.filter(file -> !file.endsWith("cache")).toList()) {
                    copy(file, to.resolve(file.getFileName()));
                }
            }
        }
    }

    private Process start(Path home, Seat seat, String options) throws IOException {
        var command = new ArrayList<>(List.of(home.resolve("bin/kvorum").toString()));
        seat.properties().forEach((name, value) -> {
            command.add("--" + name.substring("kvorum.config.".length()));
            command.add(value);
        });
        Files.createDirectories(seat.directory());
        var builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        seat.directory().resolve("log").toFile()));
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCD"));
        builder.environment().put("KVORUM_JAVA_OPTS", ShortLived.JAVA_OPTIONS + " " + options);
        builder.environment().put("KVORUM_CACHE_DIR", directory.resolve("cache").toString());
        var process = builder.start();
        processes.add(process);
        return process;
    }
}
