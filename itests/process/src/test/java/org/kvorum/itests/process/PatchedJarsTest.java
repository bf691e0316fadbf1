// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.jar.Manifest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.ShellClient;

/** A member serves with the jars that an operator has put into a copy of the distribution, or names the wrong one. */
@Tag("full")
@Tag("gate")
class PatchedJarsTest {
    @TempDir
    private Path directory;

    private final String url = "http://127.0.0.1:" + FreePorts.of(1)[0];
    private Path home;
    private MemberProcess member;

    @BeforeEach
    void install() throws Exception {
        home = directory.resolve("kvorum");
        var copy = "mkdir \"$1\" && tar -cf - -C \"$0\" --exclude=cache . | tar -xf - -C \"$1\"";
        assertThat(new ProcessBuilder("sh", "-c", copy, CtlScriptsTest.HOME.toString(), home.toString())
                        .start()
                        .waitFor())
                .isZero();
        var flags = new ArrayList<>(MemberProcess.singleMemberFlags(directory, url));
        flags.add("--shell-socket");
        member = new MemberProcess(directory, flags);
        member.setProgram(home.resolve("bin/kvorum"));
    }

    @AfterEach
    void stop() {
        member.close();
    }

    /** Each start finds the caches of the one before. */
    @Test
    void replacedAndDuplicatedJarsAreUsed() throws Exception {
        member.start();
        assertThat(member.terminate()).isEqualTo(143);

        patch(jar("org.kvorum.raft-"), "rebuilt");
        assertThat(serve("headers org.kvorum.raft ; platform")).contains(".rebuilt", "shared");

        var gson = jar("gson-");
        var newer = patch(Files.copy(gson, gson.resolveSibling("patched.jar")), "zfixed");
        assertThat(serve("headers com.google.gson")).contains(".zfixed");
        assertThat(member.log()).anyMatch(line -> line.contains("older versions") && line.contains(gson.toString()));

        Files.copy(newer, gson.resolveSibling("again.jar"));
        assertThat(refusal()).contains("again.jar", "patched.jar", "same version");

        Files.delete(gson.resolveSibling("again.jar"));
        Files.delete(gson);
        for (var name : new String[] {"netty-handler-", "org.kvorum.raft-", "slf4j-api-", "org.kvorum.text-"}) {
            Files.move(jar(name), gson.resolveSibling(name + "fix.jar"));
        }
        assertThat(serve("headers com.google.gson ; platform")).contains(".zfixed", "shared");
    }

    @Test
    void corruptAndMissingJarsAreNamed() throws Exception {
        // The launcher itself needs the first.
        for (var name : new String[] {"org.kvorum.config-", "org.kvorum.raft-"}) {
            var jar = jar(name);
            var intact = Files.readAllBytes(jar);
            Files.write(jar, Arrays.copyOf(intact, intact.length / 2));
            assertThat(refusal()).contains(jar + " is corrupt");
            Files.delete(jar);
            refusal();
            assertThat(member.log().getFirst()).contains(jar.getFileName().toString());
            Files.write(jar, intact);
        }
        var added = Files.writeString(home.resolve("bundle/added.jar"), "PK");
        assertThat(refusal()).contains(added + " is corrupt");
    }

    @Test
    void aMemberWithoutAPartOfTheClientApiIsNotReady() throws Exception {
        Files.delete(jar("org.kvorum.lock-"));
        member.start();
        try (var shell = new ShellClient(directory.resolve("data"))) {
            shell.run("stop org.kvorum.watch");
            awaitReadiness("", "[-]client_api failed: no active bundle serves watches, locks and elections");
            shell.run("start org.kvorum.watch");
            awaitReadiness("", "[-]client_api failed: no active bundle serves locks and elections");
            awaitReadiness("?exclude=client_api", "200 ok");
        }
    }

    @Test
    void aClientDoesNotWaitForAShellThatCannotStart() throws Exception {
        try (var jars = Files.newDirectoryStream(home.resolve("platform"), "*.gogo.runtime-*")) {
            Files.delete(jars.iterator().next());
        }
        member.start();
        member.awaitLine("serving the shell");
        assertThat(kvorumctl(2, "shell", "--data-dir=" + directory.resolve("data"), "-c", "status"))
                .contains("org.kvorum.shell cannot start");
    }

    private String serve(String command) throws Exception {
        member.start();
        assertThat(kvorumctl(0, "--endpoints=" + url, "put", "k", "v", "-w", "json"))
                .startsWith("{\"header\"");
        awaitReadiness("", "200 ok");
        try (var shell = new ShellClient(directory.resolve("data"))) {
            return shell.run(command);
        } finally {
            assertThat(member.terminate()).isEqualTo(143);
        }
    }

    private String refusal() {
        member.spawn();
        Await.every(20).until("the member exits", () -> !member.isAlive());
        assertThat(member.log()).allMatch(line -> line.startsWith("{\"level\""));
        assertThat(member.log().getLast()).contains("\"fatal\"");
        return member.log().getLast();
    }

    private String kvorumctl(int status, String... arguments) throws Exception {
        var builder = new ProcessBuilder(home.resolve("bin/kvorumctl").toString()).redirectErrorStream(true);
        builder.command().addAll(Arrays.asList(arguments));
        var process = builder.start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(status);
        return output;
    }

    private void awaitReadiness(String query, String text) {
        var request =
                HttpRequest.newBuilder(URI.create(url + "/readyz" + query)).build();
        try (var client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            member.await(Await.every(20), text, () -> {
                var response = client.send(request, HttpResponse.BodyHandlers.ofString());
                return (response.statusCode() + " " + response.body()).contains(text);
            });
        }
    }

    private Path jar(String prefix) throws IOException {
        try (var jars = Files.newDirectoryStream(home.resolve("bundle"), prefix + "*")) {
            return jars.iterator().next();
        }
    }

    /** Changes the qualifier of a bundle's version. */
    private static Path patch(Path jar, String qualifier) throws IOException {
        try (var zip = FileSystems.newFileSystem(jar)) {
            var file = zip.getPath("META-INF/MANIFEST.MF");
            Manifest manifest;
            try (var in = Files.newInputStream(file)) {
                manifest = new Manifest(in);
            }
            var headers = manifest.getMainAttributes();
            headers.putValue(
                    "Bundle-Version",
                    headers.getValue("Bundle-Version").replaceFirst("^(\\d+\\.\\d+\\.\\d+).*", "$1." + qualifier));
            try (var out = Files.newOutputStream(file)) {
                manifest.write(out);
            }
        }
        return jar;
    }
}
