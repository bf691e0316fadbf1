// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.itests.support.Program;

/** Runs {@code mvnw} with programs that download a file of the test, and that only say when they would unpack it. */
final class WrapperTest {
    private static final String PROPERTIES = ".mvn/wrapper/maven-wrapper.properties";

    @ParameterizedTest
    @CsvSource({"unzip, distributionSha256Sum", "tar, distributionTarSha256Sum"})
    void unpacksOnlyADownloadWithTheRightChecksum(String unpacker, String property, @TempDir Path directory)
            throws Exception {
        assumeTrue(Program.onPath("sha256sum").isPresent(), "sha256sum is missing");
        var bin = Files.createDirectory(directory.resolve("bin"));
        for (var program : List.of("dirname", "basename", "uname", "tr", "mktemp", "mkdir", "rm", "sha256sum")) {
            Files.createSymbolicLink(
                    bin.resolve(program), Program.onPath(program).orElseThrow());
        }
        script(bin.resolve("wget"), "for file; do :; done; printf download >\"$file\"");
        script(bin.resolve(unpacker), "echo unpacking; exit 1");
        Files.copy(BuiltBundle.ROOT.resolve("mvnw"), directory.resolve("mvnw"));
        Files.createDirectories(directory.resolve(".mvn/wrapper"));
        var ours = Files.readString(BuiltBundle.ROOT.resolve(PROPERTIES));
        var sum = MessageDigest.getInstance("SHA-256").digest("download".getBytes(StandardCharsets.UTF_8));
        var matching = ours.replaceAll(
                property + "=[0-9a-f]{64}", property + "=" + HexFormat.of().formatHex(sum));

        assertThat(run(directory, ours)).contains("Failed to validate").doesNotContain("unpacking");
        assertThat(run(directory, matching)).contains("unpacking");
    }

    private static String run(Path directory, String properties) throws Exception {
        Files.writeString(directory.resolve(PROPERTIES), properties);
        var builder = new ProcessBuilder("/bin/sh", directory.resolve("mvnw").toString()).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("PATH", directory.resolve("bin").toString());
        builder.environment().put("HOME", directory.toString());
        var process = builder.start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }

    private static void script(Path file, String text) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }
}
