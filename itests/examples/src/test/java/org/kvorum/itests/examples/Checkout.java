// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * A directory that looks like a clone after {@code ./mvnw install}. Its {@code mvnw} is the Maven of this build. That
 * takes Kvorum's artifacts from the repository in the target directory, and all others from the local repository of
 * this build.
 */
record Checkout(Path directory) {
    private static final int MINUTES_MAX = 9;

    /** Creates the directory again, below the target directory. */
    static Checkout named(String name) throws IOException {
        var directory = setting("scratch").resolve(name);
        Directories.delete(directory);
        // With this directory, Maven does not find the options of this build in a directory above.
        Files.createDirectories(directory.resolve(".mvn"));
        var checkout = new Checkout(directory);
        checkout.script(
                "mvnw",
                "exec '%s' -B -ntp -nsu '-Dmaven.repo.local=%s' '-Dmaven.repo.local.tail=%s' %s \"$@\""
                        .formatted(
                                setting("maven.home").resolve("bin/mvn"),
                                setting("repository.built"),
                                setting("repository.local"),
                                "-Dmaven.repo.local.tail.ignoreAvailability=true" + (isOffline() ? " -o" : "")));
        return checkout;
    }

    void script(String name, String command) throws IOException {
        var file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + command + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    /** Returns a shell for the lines, which ends at the first failure. */
    ProcessBuilder shell(String lines) {
        var builder = new ProcessBuilder("sh", "-ec", lines).directory(directory.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=256m");
        builder.environment().put("MAVEN_ARGS", "-DargLine=-XX:TieredStopAtLevel=1");
        builder.environment().remove("MAVEN_PROJECTBASEDIR");
        return builder;
    }

    /** Runs lines that must succeed, and returns their output. */
    String run(String lines) throws IOException, InterruptedException {
        var log = Files.createTempFile(directory, "output", ".txt");
        var process = shell(lines)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(MINUTES_MAX, TimeUnit.MINUTES)).as(lines).isTrue();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        var output = Files.readString(log);
        assertThat(process.exitValue()).as("%s%n%s", lines, output).isZero();
        return output;
    }

    static boolean isOffline() {
        return "offline=true".equals(System.getProperty("network"));
    }

    static Path setting(String name) {
        return Path.of(Objects.requireNonNull(System.getProperty(name), name));
    }
}
